/**
 * Keeps the steps and errors of an inbox row from outlasting its event's record, through which an erasure finds them.
 *
 * - An event's retention starts when it and its messages have ended, and lasts at least 30 days after the discard of one.
 * - A discarded row loses its steps and its error's text when the discard is 30 days old and that retention has ended.
 *   Until then, an operator can undo the discard or send the message again, and needs to know which calls have acted.
 *
 * Example: a receipt is parked on day 0, and discarded on day 20. History keeps its event whole until day 50. The next pass
 * then empties the receipt's row, and the record expires on day 51.
 *
 * The removal is conditional on the row's token and status, so it spares the steps of a redrive that has started meanwhile.
 * If it is first, it leaves the mark `unconfirmed`, and the redrive is parked instead of repeating a call.
 */

import { mapConcurrently } from '../../core/chunks.ts';
import { eventOfMessage, OUTBOX_SOURCE } from '../../core/inbox/inbox-key.ts';
import { hasFailureData, type InboxRow } from '../../core/inbox/inbox-row.ts';
import type { Clock, Invocation } from '../../core/ports.ts';
import { between, type DurationMs, days, type EpochMs, epochMs, hours, plus, toEpochSeconds } from '../../core/time.ts';
import type { HistoryTable } from './adapters/history-table.ts';
import { TIME_FOR_A_PAGE } from './clean-up.ts';
import { type HistoryRecord, hasExpired, TOMBSTONE_DAYS, withExpiry } from './records/history-record.ts';

export interface ReviewDeps {
  readonly table: Pick<HistoryTable, 'read' | 'save'>;
  /** The keys of the inbox rows of waiting, failed, parked or discarded work, a page at a time. */
  readonly listUnfinished: () => AsyncIterable<readonly string[]>;
  readonly readRow: (key: string) => Promise<InboxRow | undefined>;
  /** Removes the steps and the error's text, and takes the row off that list. */
  readonly forget: (row: InboxRow) => Promise<void>;
  /** Whether the event's source has `history: false`. Nothing then limits when a discard is undone, so its row stays whole. */
  readonly lacksHistory: (eventKey: string) => boolean;
  readonly clock: Pick<Clock, 'now'>;
}

/** Each pass reads every such row, and most of their records, so most cleanups skip it. */
const PASS_EVERY = hours(6);

/** A record outlasts its retention by this much, so that a pass comes before it expires, and writes it only about once a day. */
const MARGIN = hours(24);

const ROWS_AT_ONCE = 40;

/** The end of the record's retention, if that starts at `from`. */
const retentionEnd = (record: HistoryRecord, from: number): EpochMs =>
  epochMs((withExpiry(record, epochMs(from)).expiresAt ?? 0) * 1000);

/** A save that loses to another writer is repeated by the next pass. */
async function review({ table, readRow, forget, lacksHistory }: ReviewDeps, key: string, now: EpochMs): Promise<void> {
  const row = await readRow(key);
  if (row === undefined) return;
  const isMessage = row.source === OUTBOX_SOURCE;
  const discard = row.discard?.isCurrent === true ? row.discard : undefined;
  const eventKey = isMessage ? eventOfMessage(row.messageId ?? row.eventId) : key;
  if (lacksHistory(eventKey)) return;
  const record = eventKey === '' ? undefined : await table.read(eventKey);
  if (record !== undefined && record.expiresAt === undefined) return;

  /** Makes the record outlast `end` by the margin, unless it already does by `enough`. */
  async function keepPast(end: EpochMs, enough: DurationMs): Promise<void> {
    if (record?.expiresAt !== undefined && record.expiresAt < toEpochSeconds(plus(end, enough)))
      await table.save({ ...record, expiresAt: toEpochSeconds(plus(end, MARGIN)) });
  }
  // A row can stay parked after its work has ended. For example, only history records the discard of a whole batch.
  const isWaiting = isMessage || row.status !== 'parked' || record?.state === 'parked';
  if (discard === undefined) return record && isWaiting ? keepPast(retentionEnd(record, now), PASS_EVERY) : undefined;

  const startedAt = Math.max(record?.changedAt ?? record?.receivedAt ?? 0, record?.discarded?.at ?? 0);
  const end = epochMs(Math.max(plus(discard.at, days(TOMBSTONE_DAYS)), record ? retentionEnd(record, startedAt) : 0));
  const isErased = record?.erased !== undefined && !hasFailureData(row);
  if (now < end) return isErased ? undefined : keepPast(end, MARGIN);
  // Another message of the event may have extended its retention.
  if (record === undefined || hasExpired(record, plus(now, MARGIN))) await forget(row);
}

/** Returns a step of the cleanup. It throws the first error of a row, but only after the others have had their turn. */
export function createReviewUnfinished(deps: ReviewDeps): (invocation: Invocation) => Promise<void> {
  let passedAt: EpochMs | undefined;
  /** A pass that has run out of time continues in the next cleanup. */
  let pages: AsyncIterator<readonly string[]> | undefined;
  return async ({ endsAt }) => {
    const now = deps.clock.now();
    if (pages === undefined) {
      if (passedAt !== undefined && between(passedAt, now) < PASS_EVERY) return;
      [passedAt, pages] = [now, deps.listUnfinished()[Symbol.asyncIterator]()];
    }
    const errors: unknown[] = [];
    const visit = (key: string) => review(deps, key, now).catch((error) => errors.push(error));
    // Each run reviews at least one page, so that the pass ends however short the worker's timeout is.
    do {
      const page = await pages.next();
      if (page.done === true) pages = undefined;
      else await mapConcurrently(page.value, ROWS_AT_ONCE, visit);
    } while (pages !== undefined && between(deps.clock.now(), endsAt) > TIME_FOR_A_PAGE);
    if (errors.length > 0) throw errors[0];
  };
}
