/**
 * A preset's longer ID for a type of event whose usual ID proved not to be unique. `identity/id-rule.ts` applies it.
 *
 * It is separate from the preset's `id`, which a source's own `id` function receives, and which a copy of the preset may
 * extend. `earlierIdRules` would change the IDs of those sources too.
 */
import { idAt } from './event-id.ts';
import type { AnyPreset, IdLocation } from './preset.ts';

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
export function longerIdOf(preset: AnyPreset, body: unknown): string | undefined {
  const rule: Rule | undefined = Reflect.get(preset, LONGER_ID);
  return rule?.id === preset.id ? idAt({ id: [rule.location] }, {}, body) : undefined;
}
