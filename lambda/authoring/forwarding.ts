/**
 * The interface between source definitions and `forward`. The implementation is attached to the handler, so that
 * programs which do not forward do not bundle it.
 */
import type { SourceRule } from '../core/handler/handler.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';
import type { Source } from './source.ts';

/** The `oncehookForwarding` property of a handler that `forward` created. */
export interface Forwarding {
  /** The keys that it reads from the construct's `secrets` prop. */
  readonly secrets: readonly string[];
  /** Whether its URL works only on the developer's machine. */
  readonly isLoopback: boolean;
  /** Completes the rule with the provider's signature scheme and the defaults of forwarding. */
  bind(rule: SourceRule<never>, provider: AnyPreset): SourceRule<never>;
  /** Why the rule cannot forward this source's events. */
  problems(rule: SourceRule<never>, source: Source): readonly string[];
}

/** Returns `undefined` for any other handler. */
export const forwardingOf = (handler: unknown): Forwarding | undefined =>
  typeof handler === 'function' ? Reflect.get(handler, 'oncehookForwarding') : undefined;
