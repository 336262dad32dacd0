/** Extends the events DLQ with the parked events that only history still has, since SQS deletes messages after 14 days. */

import { isFinished } from '../../lambda/core/inbox/inbox-row.ts';
import { encodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import type { QueueMessage } from '../../lambda/core/queue/queue-message.ts';
import { forDeadLetter } from '../../lambda/core/queue/wait-state.ts';
import { days, type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { type HistoryRecord, isRetained, withExpiry } from '../../lambda/extensions/history/records/history-record.ts';
import type { EventServices, HistoryServices } from '../records/event-services.ts';
import { splitKey } from '../records/event-summary.ts';
import { type HistoryPage, searchHistory } from '../records/search-history.ts';
import { readDeadLetter } from './read-dead-letter.ts';
import type { DlqScan } from './scan-messages.ts';

const MESSAGE_ID_PREFIX = 'history:';

/**
 * The DLQ's retention, counted from when a message was first sent. History is not updated when SQS itself dead-letters
 * a message, so a record that has been queued this long is treated as parked.
 */
export const QUEUE_RETENTION = days(14);

/**
 * Whether the message was built from a history record instead of being received from SQS. Its envelope then has no body
 * or headers.
 */
export const isFromHistory = ({ messageId }: QueueMessage): boolean => messageId.startsWith(MESSAGE_ID_PREFIX);

/**
 * Extends `scan`, so that the DLQ's last message is followed by the parked events that exist only in history.
 *
 * @param access With `write`, also repairs the records of finished events that a crash left without an expiry time.
 */
export function withHistory(
  scan: DlqScan,
  services: EventServices,
  interruption: AbortSignal,
  access: 'read' | 'write',
): DlqScan {
  const { history } = services;
  if (history === undefined) return scan;
  const batches = allBatches(scan, { ...services, history }, interruption, access);
  return {
    async next() {
      const batch = interruption.aborted ? undefined : await batches.next();
      return batch?.value ?? [];
    },
    missed: scan.missed,
    remove: async (message) => (isFromHistory(message) ? undefined : scan.remove(message)),
  };
}

async function* allBatches(
  scan: DlqScan,
  services: HistoryServices,
  interruption: AbortSignal,
  access: 'read' | 'write',
): AsyncGenerator<readonly QueueMessage[], undefined> {
  const seen = new Set<string>();
  for (let batch = await scan.next(); batch.length > 0; batch = await scan.next()) {
    for (const message of batch) seen.add(readDeadLetter('events', message).identity);
    yield batch;
  }
  for await (const { events } of candidatePages(services)) {
    if (interruption.aborted) return;
    for (const { record, inbox } of events) {
      const now = services.clock.now();
      if (seen.has(record.key) || !isDeadLettered(record, now)) continue;
      seen.add(record.key);
      if (inbox === undefined || !isFinished(inbox.row)) yield [toMessage(record)];
      else if (access === 'write') await services.history.save(withExpiry({ ...record, state: 'finished' }, now));
    }
  }
}

/** Yields the history pages that can contain dead-lettered events, skipping recently queued events. */
async function* candidatePages(services: HistoryServices): AsyncIterable<HistoryPage> {
  const cutoff = epochMs(services.clock.now() - QUEUE_RETENTION);
  yield* searchHistory(services, { timelines: ['queued'], to: cutoff, oldestFirst: true });
  yield* searchHistory(services, { timelines: ['parked'], oldestFirst: true });
}

/** Whether the event is parked, or has been queued for so long that no queue can still have it. */
export function isDeadLettered(record: HistoryRecord, now: EpochMs): boolean {
  const queuedAt = Math.max(record.changedAt ?? record.receivedAt, record.redrivenAt ?? 0);
  return isRetained(record) && (record.state === 'parked' || now - queuedAt >= QUEUE_RETENTION);
}

/** A dead letter without a payload, which stands for the record's event. */
export function toMessage({
  key,
  types,
  receivedAt,
  occurredAt,
  itemIndex,
  parkReason,
  failures,
  changedAt,
}: HistoryRecord): QueueMessage {
  const wait = forDeadLetter({ reason: parkReason ?? 'receives', lastError: failures?.at(-1)?.error });
  const body = { kind: 'inline', bytes: new Uint8Array() } as const;
  return {
    messageId: `${MESSAGE_ID_PREFIX}${key}`,
    receipt: '',
    body: encodeEnvelope({ ...splitKey(key), types, receivedAt, occurredAt, itemIndex, headers: {}, body, wait }),
    receives: 0,
    sentAt: changedAt,
    firstReceivedAt: undefined,
    groupId: undefined,
    attributes: {},
  };
}
