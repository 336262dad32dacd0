/**
 * Re-identifies an event that an earlier release queued.
 *
 * Its message carries the ID from that release, and may have no inbox row yet. If the event were processed under that
 * ID, a redelivery, which gets the current ID, would not be recognized as a duplicate.
 */

import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { inboxKey } from '../core/inbox/inbox-key.ts';
import { AMBIGUOUS_ID, type InboxRow } from '../core/inbox/inbox-row.ts';
import type { FailureSummary } from '../core/outcome.ts';
import type { Envelope } from '../core/queue/envelope.ts';
import type { Slot } from '../core/queue/wait-state.ts';
import { hasChangedRules, lookUpLongerId } from '../identity/id-rule.ts';
import type { IdentifiedDelivery } from '../identity/identify.ts';
import { hasPlaceholder } from '../providers/engine/event-id.ts';
import { hasLongerIds } from '../providers/engine/longer-id.ts';

/**
 * Whether the envelope's ID or types may come from an earlier version of the ID rule. Whole batches are excluded,
 * because they are identified when they are split.
 */
export const needsUpgrade = ({ provider }: Source, { idRule, itemIndex, eventId }: Envelope): boolean =>
  idRule === undefined &&
  itemIndex !== 'all' &&
  (hasChangedRules(provider) || hasPlaceholder(eventId) || hasLongerIds(provider));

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
    // The batch was queued as one event. It keeps that type, which `wasQueuedAsOneEvent` reads.
    return { ...envelope, eventId: whole.eventId, itemIndex: 'all' };
  }
  const item = items[Number(envelope.itemIndex ?? 0)];
  if (item?.kind !== 'event') return envelope;
  const { eventId, idRule, earlierIds, types, body } = item.event;
  // The event keeps its ID, because history would store an erased payload again under the longer one. So only a
  // redelivery that is claimed at the same moment as this message's first attempt can be missed.
  const longer = lookUpLongerId(source.provider, envelope.eventId, body);
  if (longer !== undefined) return { ...envelope, earlierIds: [longer] };
  if (!hasChangedRules(source.provider) && !hasPlaceholder(envelope.eventId)) return envelope;
  if (!hashesUrl(source) && hasHadId(item.event, envelope.eventId))
    return { ...envelope, eventId, idRule, earlierIds, types };
  return isBatch ? envelope : { ...envelope, types };
}

/**
 * The reason to park an envelope whose current ID depends on the URL that it lacks. A redelivery continues the envelope's
 * row if there is one. Without a row, it may already have been applied under the current ID. The row that this park
 * creates has `ambiguity` from its claim on, which parks every later attempt until an operator decides.
 */
export async function checkLostUrl(
  source: Source,
  envelope: Envelope,
  readRow: (key: string) => Promise<InboxRow | undefined>,
): Promise<FailureSummary | undefined> {
  if (!hashesUrl(source) || !needsUpgrade(source, envelope)) return undefined;
  const row = await readRow(inboxKey(envelope.source, envelope.eventId));
  if (row !== undefined) return undefined;
  const message =
    'an earlier release queued this event under another ID than its retries get. If a retry was applied, discard it; otherwise run dlq redrive --process-ambiguous';
  return { name: AMBIGUOUS_ID, message };
}

const hasHadId = (event: InboundEvent, id: string): boolean =>
  [event, ...(event.earlierIds ?? [])].some(({ eventId }) => eventId === id);

/** Whether an earlier release queued this whole batch as one event, which shows that the batch had a handler. */
export const wasQueuedAsOneEvent = ({ types }: Envelope, whole: InboundEvent): boolean => types[0] !== whole.types[0];

/** A slot of 0.4.0 names only its rate, so it belongs to any limit with that rate. */
export const upgradeSlot = (slot: Slot, { rule, hasKey }: Pick<Slot, 'rule' | 'hasKey'>): Slot =>
  slot.rule === undefined ? { ...slot, rule, hasKey } : slot;
