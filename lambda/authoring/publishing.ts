/**
 * The interface between the declarations and `publish`. The implementation is attached to the handler, so that programs
 * which do not publish do not bundle it.
 */
import type { SourceRule } from '../core/handler/handler.ts';
import type { MessageName } from '../core/outbox/outbox-row.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';
import type { Source } from './source.ts';
import { topicsOf } from './topic-map.ts';

/** The `oncehookPublishing` property of a handler that `publish` created. */
export interface Publishing {
  /** The keys that it uses from the construct's `targets` prop. */
  readonly targets: readonly string[];
  /** Completes an event's rule with the store that publishes, and the default retry period. */
  bind(rule: SourceRule<never>, provider: AnyPreset, onFailure: Source['onFailure'] | undefined): SourceRule<never>;
  /** Like `bind`, for the rule of one outbox message. */
  bindMessage<Payload>(rule: SourceRule<Payload>, message: MessageName): SourceRule<Payload>;
  /** Why the rule cannot publish. */
  problems(rule: SourceRule<never>): readonly string[];
}

/** Returns `undefined` for any other handler. */
export const publishingOf = (handler: unknown): Publishing | undefined =>
  typeof handler === 'function' ? Reflect.get(handler, 'oncehookPublishing') : undefined;

/** The targets of the handlers, including those of a consumer's topics, or `undefined` if none publishes. */
export function publishedBy(...handlers: readonly unknown[]): readonly string[] | undefined {
  // `topicsOf` only reads an optional member, so any value will do.
  const targets = handlers
    .flatMap((handler) => [handler, ...(topicsOf((handler ?? {}) as Parameters<typeof topicsOf>[0])?.values() ?? [])])
    .flatMap((handler) => publishingOf(handler)?.targets ?? []);
  return targets.length === 0 ? undefined : [...new Set(targets)];
}

/** Whether a key of the `targets` prop is valid. It also names the target's step. */
export const isTargetName = (name: unknown): name is string =>
  typeof name === 'string' && /^[A-Za-z0-9][\w-]{0,39}$/.test(name);

/**
 * Says why `PutEvents` can never send to the bus with this ARN or name, in words that follow the bus's name.
 * @see https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-custom-bus-names.html
 */
export function unsupportedBus(bus: string): string | undefined {
  if (bus.includes(':event-busv2/'))
    return 'is a Custom Event Bus, which has another API. Publish to a "Custom Event Bus - Classic"';
  return /(^|:event-bus\/)aws\.partner\//.test(bus)
    ? 'is a partner event bus, which accepts only the events of its partner. Publish to a bus of your own'
    : undefined;
}

/** The account of a bus, if its ARN has a literal one. */
export const accountOfBus = (arn: string): string | undefined => /:(\d{12}):event-bus\//.exec(arn)?.[1];
