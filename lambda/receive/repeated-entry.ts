import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { bodyEventId, inboxKey } from '../core/inbox/inbox-key.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { ID_RULE } from './event-id.ts';

/**
 * Decides whether a batch entry that was turned away as a duplicate must still be kept.
 *
 * An entry without an ID that equals one from another batch is a regrouped retry or a new event, and only the user knows
 * which. Unless the source says so, the entry is queued again under the ID of its position. Its content ID becomes an
 * earlier ID, so the worker parks it as `ambiguous-id`, and a forced redrive applies it once.
 *
 * @returns the event to queue, if any.
 */
export function repeatedEntry(source: Source, event: InboundEvent, outcome: EventOutcome): InboundEvent | undefined {
  const { eventId, itemIndex, bodyHash, earlierIds = [] } = event;
  if (source.provider.parkEqualEntries !== true || typeof itemIndex !== 'number') return undefined;
  const isInDoubt = (outcome.kind === 'already-parked' || outcome.kind === 'duplicate') && outcome.bodyMismatch;
  if (!isInDoubt || earlierIds.some(({ idRule }) => idRule === ID_RULE)) return undefined;
  // Rule 2 identified entries by position, and its ID has passed through the source's `id` function.
  const byPosition =
    earlierIds.find(({ idRule }) => idRule === 2)?.eventId ??
    (eventId.startsWith('body_') ? bodyEventId(bodyHash, itemIndex) : undefined);
  if (byPosition === undefined) return undefined;
  return {
    ...event,
    eventId: byPosition,
    key: inboxKey(source.name, byPosition),
    earlierIds: [{ eventId, idRule: ID_RULE, onOtherBody: 'ambiguous' }],
  };
}
