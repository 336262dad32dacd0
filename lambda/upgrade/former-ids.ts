/**
 * The IDs that 0.23.1 gave some events, and that were replaced because they held personal data, changed with each retry or
 * were unsigned. A former ID is always looked up, even with `legacyIds: false`, which a source may have set before it had
 * any. An unfinished row continues under it, but nothing creates one; see `identity/check-id.ts`.
 */
import type { InboundEvent } from '../core/event.ts';
import { idAt } from '../providers/engine/event-id.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';

/** A symbol keeps the rule out of the public types and the source snapshot. A spread of the preset copies it. */
const FORMER_ID = Symbol.for('oncehook.formerId');

type Locations = AnyPreset['id'];

/** @param former The preset's `id` in 0.23.1. */
export const withFormerId = <Preset extends AnyPreset>(preset: Preset, former: Locations): Preset =>
  Object.freeze({ ...preset, [FORMER_ID]: Object.freeze({ id: preset.id, former }) });

/** The provider's ID as 0.23.1 read it, if that differs. A copy of the preset with another `id` gives none. */
export function formerIdOf(
  preset: AnyPreset,
  { headers, body }: Pick<InboundEvent, 'headers' | 'body'>,
): string | undefined {
  const rule: { readonly id: Locations; readonly former: Locations } | undefined = Reflect.get(preset, FORMER_ID);
  if (rule?.id !== preset.id) return undefined;
  const former = idAt({ id: rule.former }, headers, body);
  return former === idAt(preset, headers, body) ? undefined : former;
}

/**
 * Marks `hmac({ id: 'delivery' })`, whose IDs end in the hash of an empty request ID if the real one is unknown. That is
 * so for a batch that was queued before its source got that option. With any other preset, such an ID has no hash.
 */
export const HASHES_EMPTY_REQUEST_ID = Symbol.for('oncehook.hashesEmptyRequestId');
