import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { bodyEventId, inboxKey, isBodyEventId } from '../core/inbox/inbox-key.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { ID_RULE } from './id-rule.ts';

/**
 * Decides whether a batch entry that was rejected as a duplicate must still be kept.
 *
 * An entry without an ID is identified by its content. If it equals an entry from another batch, it is either a
 * regrouped retry or a new event, and only the user can tell which. Unless the source's options say which, the entry is
 * queued again with an ID based on its position in the batch. The content-based ID is listed in `earlierIds`, so the
 * worker parks the entry as `ambiguous-id`, and a redrive that accepts this applies it once.
 *
 * @returns the event to queue, if any.
 */
export function doubtfulEntry(source: Source, event: InboundEvent, outcome: EventOutcome): InboundEvent | undefined {
  const { eventId, itemIndex, bodyHash, earlierIds = [] } = event;
  if (source.provider.parkEqualEntries !== true || typeof itemIndex !== 'number') return undefined;
  const isInDoubt =
    outcome.kind === 'duplicate'
      ? outcome.bodyMismatch || outcome.isRegrouped
      : outcome.kind === 'already-parked' && outcome.bodyMismatch;
  if (!isInDoubt || event.sharedId !== undefined || earlierIds.some(({ idRule }) => idRule === ID_RULE))
    return undefined;
  // Reuses the ID from version 2 of the ID rule, which is based on position and already includes the source's `id`
  // override.
  const byPosition =
    earlierIds.find(({ idRule }) => idRule === 2)?.eventId ??
    (isBodyEventId(eventId) ? bodyEventId(bodyHash, itemIndex) : undefined);
  if (byPosition === undefined) return undefined;
  return {
    ...event,
    eventId: byPosition,
    key: inboxKey(source.name, byPosition),
    earlierIds: [{ eventId, idRule: ID_RULE, onOtherBody: 'ambiguous' }],
  };
}
