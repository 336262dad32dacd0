/**
 * Decides whether an ignored delivery can be backfilled. It cannot if the inbox has a row under any of the event's IDs.
 * The delivery is then a retry of an event whose handler has since been removed, and a backfill after that row expires
 * could apply it twice.
 */
import type { InboxStore } from '../../adapters/dynamodb/inbox-store.ts';
import { AGE_MARGIN } from '../../core/inbox/dedup-window.ts';
import { isFinished } from '../../core/inbox/inbox-row.ts';
import type { Chance, Clock } from '../../core/ports.ts';
import { fromEnvelope } from '../../core/queue/envelope.ts';
import { epochMs } from '../../core/time.ts';
import { checkEarlierIds } from '../../identity/earlier-rows.ts';
import type { HistoryChange } from './records/history-change.ts';
import type { HistoryRecord } from './records/history-record.ts';

export interface IgnoredRecordDeps {
  readonly inbox: Pick<InboxStore, 'read'>;
  readonly clock: Clock;
  readonly chance: Chance;
}

/**
 * Whether a delivery without a handler is the retry of an unfinished event that no queue holds. Its SQL transaction may
 * have committed messages that only another attempt can send.
 */
export async function isStranded(
  { inbox }: IgnoredRecordDeps,
  record: HistoryRecord,
  change: HistoryChange,
): Promise<boolean> {
  if (change.state !== 'ignored' || record.state !== 'accepted') return false;
  const row = await inbox.read(record.rowKey ?? record.key);
  return row !== undefined && !isFinished(row) && row.status !== 'parked';
}

/** Completes the first record of an event that had no handler. */
export async function ignoredRecord(
  deps: IgnoredRecordDeps,
  record: HistoryRecord,
  { envelope, backfillUntil, ignoredHash = '' }: HistoryChange,
): Promise<HistoryRecord> {
  if ((await deps.inbox.read(record.key)) !== undefined) return record;

  // The check needs only the IDs and the hash. It is not retried, because a failed history write is queued.
  const event = fromEnvelope(envelope, { rawBody: new Uint8Array(), bodyHash: ignoredHash }, undefined);
  const verdict = await checkEarlierIds(deps.inbox.read, deps.clock, event);
  const ignored: HistoryRecord = { ...record, state: 'ignored', backfillUntil };
  if (verdict.kind === 'process') return ignored;
  if (verdict.kind !== 'ambiguous') return { ...record, rowKey: verdict.row.key };

  // The worker parks an ambiguous event only while the row under the earlier ID exists, so backfill must end before
  // that row expires.
  const { expiresAt } = verdict.row;
  if (expiresAt === undefined) return ignored;
  const lastSafe = expiresAt * 1000 - AGE_MARGIN;
  return { ...ignored, backfillUntil: epochMs(Math.min(backfillUntil ?? lastSafe, lastSafe)) };
}
