/**
 * The current ID rule: its version, and the longer ID of a type of event whose usual ID proved not to be unique.
 *
 * The longer ID is separate from the preset's `id`, which a source's own `id` function receives, and which a copy of the preset may
 * extend. `earlierIdRules` would change the IDs of those sources too.
 */

import type { Source } from '../authoring/source.ts';
import type { EarlierId } from '../core/event.ts';
import { inboxEventId } from '../core/inbox/inbox-key.ts';
import { idAt } from '../providers/engine/event-id.ts';
import type { AnyPreset, IdLocation } from '../providers/engine/preset.ts';

/** The version of the current ID rule. */
export const ID_RULE = 3;

/** A symbol keeps the rule out of the public types and the source snapshot. A spread of the preset copies it. */
const LONGER_ID = Symbol.for('oncehook.longerId');

type Rule = Pick<AnyPreset, 'id'> & { readonly location: IdLocation };

/** Gives the longer ID to the events of a built-in preset that have a value at this location in their body. */
export function withLongerId<Preset extends AnyPreset>(preset: Preset, location: IdLocation): Preset {
  const rule: Rule = Object.freeze({ id: preset.id, location });
  return Object.freeze({ ...preset, [LONGER_ID]: rule });
}

/** Whether the preset gives some events a longer ID. */
export const hasLongerIds = (preset: AnyPreset): boolean => LONGER_ID in preset;

/** The event's longer ID, or `undefined` if it has none. A copy of the preset with another `id` gives none. */
function longerIdOf(preset: AnyPreset, body: unknown): string | undefined {
  const rule: Rule | undefined = Reflect.get(preset, LONGER_ID);
  return rule?.id === preset.id ? idAt({ id: [rule.location] }, {}, body) : undefined;
}

/** Whether earlier releases may have identified or classified the preset's events differently. */
export const hasChangedRules = ({ earlierIdRules, batch, classify }: AnyPreset): boolean =>
  earlierIdRules !== undefined || batch !== undefined || classify !== undefined;

/** The ID that replaces the usual one, if the event has one. A preset with changed rules gives none. */
export const longerIdFor = ({ id, provider }: Source, body: unknown): string | undefined =>
  id === undefined && !hasChangedRules(provider) ? longerIdOf(provider, body) : undefined;

/** The longer ID as an earlier ID, for an event that has another one, but may have a row under the longer ID. */
export function lookUpLongerId(provider: AnyPreset, eventId: string, body: unknown): EarlierId | undefined {
  const longer = hasChangedRules(provider) ? undefined : longerIdOf(provider, body);
  if (longer === undefined || inboxEventId(longer) === eventId) return undefined;
  return { eventId: inboxEventId(longer), idRule: ID_RULE, onOtherBody: 'duplicate' };
}
