/** The current ID rule: its version, and when an event gets its preset's longer ID. */
import type { Source } from '../authoring/source.ts';
import type { EarlierId } from '../core/event.ts';
import { inboxEventId } from '../core/inbox/inbox-key.ts';
import { longerIdOf } from '../providers/engine/longer-id.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';

/** The version of the current ID rule. */
export const ID_RULE = 3;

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
