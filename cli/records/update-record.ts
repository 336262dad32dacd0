import type { EpochMs } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { type HistoryRecord, withExpiry } from '../../lambda/extensions/history/records/history-record.ts';
import type { OperatorHistory } from '../aws/operator-history.ts';
import { printable } from '../base/printable.ts';

/**
 * How many times to try the update. A running attempt writes the record at most three times, so it cannot conflict with
 * every try.
 */
const MAX_ROUNDS = 5;

/** Changes the current version of a record, or creates it from `initial`. @throws UserError if it keeps changing. */
export async function updateRecord(
  history: OperatorHistory,
  initial: HistoryRecord,
  change: (record: HistoryRecord) => Promise<HistoryRecord>,
  payload?: 'erase',
): Promise<void> {
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const current = (await history.read(initial.key)) ?? { ...initial, revision: 0 };
    if (await history.save(await change(current), payload)) return;
  }
  throw new UserError(`${printable(initial.key)} is being processed and could not be updated. Run the command again.`);
}

/**
 * Records that an operator queued the event.
 *
 * @param record The record as it was read before the message was sent. If a worker has updated it since, nothing is
 * written, so the worker's outcome is kept.
 */
export async function markQueued(history: OperatorHistory, record: HistoryRecord, now: EpochMs): Promise<void> {
  await history.save(withExpiry({ ...record, state: 'queued', redrivenAt: now }, now));
}
