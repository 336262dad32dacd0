/**
 * Re-identifies an event that an earlier release queued.
 *
 * Its message carries the ID from that release, and may have no inbox row yet. If the event were processed under that
 * ID, a redelivery, which gets the current ID, would not be recognized as a duplicate.
 */
import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import type { Envelope } from '../core/queue/envelope.ts';
import { hasPlaceholder } from '../providers/engine/event-id.ts';
import { hasChangedRules } from '../receive/event-id.ts';
import type { IdentifiedDelivery } from '../receive/identify.ts';

/**
 * Whether the envelope's ID or types may come from an earlier version of the ID rule. Whole batches are excluded,
 * because they are identified when they are split.
 */
export const needsUpgrade = ({ provider }: Source, { idRule, itemIndex, eventId }: Envelope): boolean =>
  idRule === undefined && itemIndex !== 'all' && (hasChangedRules(provider) || hasPlaceholder(eventId));

/** Whether IDs may depend on the request URL, which envelopes do not keep. */
export const hashesUrl = ({ provider: { scheme } }: Source): boolean =>
  scheme.kind === 'code' && scheme.signsUrl === true;

/**
 * Returns the envelope as this release would have queued it. The ID is replaced only if a known version of the ID rule
 * reproduces it. That proves that the entry at this position is the same event, and that the source still identifies
 * events in the same way.
 */
export function upgradeEnvelope<E extends Envelope>(
  source: Source,
  envelope: E,
  { items, isBatch, whole }: IdentifiedDelivery,
): E {
  if (isBatch && envelope.itemIndex === undefined) {
    if (source.provider.optionalBatch !== true) return envelope;
    // The batch was queued as one event. It keeps that type, which tells `splitBatch` that it had a handler.
    return { ...envelope, eventId: whole.eventId, itemIndex: 'all' };
  }
  const item = items[Number(envelope.itemIndex ?? 0)];
  if (item?.kind !== 'event') return envelope;
  const { eventId, idRule, earlierIds, types } = item.event;
  if (!hashesUrl(source) && hasHadId(item.event, envelope.eventId))
    return { ...envelope, eventId, idRule, earlierIds, types };
  return isBatch ? envelope : { ...envelope, types };
}

const hasHadId = (event: InboundEvent, id: string): boolean =>
  [event, ...(event.earlierIds ?? [])].some(({ eventId }) => eventId === id);
