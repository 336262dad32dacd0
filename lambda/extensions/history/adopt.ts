/**
 * Parks the unfinished events that only history still has. SQS has deleted their messages: from the events queue during a
 * long pause, or from a DLQ that had no keeper yet.
 */

import type { DeadLetters } from '../../adapters/sqs/events-queue.ts';
import { withoutDigest } from '../../core/inbox/inbox-key.ts';
import { type InboxRow, isFinished } from '../../core/inbox/inbox-row.ts';
import { once } from '../../core/once.ts';
import type { Clock } from '../../core/ports.ts';
import { type Envelope, toDeadLetter } from '../../core/queue/envelope.ts';
import type { HistoryTable } from './adapters/history-table.ts';
import { isDeadLettered, withExpiry } from './records/history-record.ts';
import { isRowOfAnother } from './records/shared-record.ts';

export interface AdoptDeps {
  readonly table: Pick<HistoryTable, 'read' | 'save'>;
  readonly readRow: (key: string) => Promise<InboxRow | undefined>;
  readonly load: (key: string) => Promise<Envelope | undefined>;
  /** Lists the bucket of parked work, and returns a test for an event's key. */
  readonly listParked: () => Promise<(key: string) => boolean>;
  readonly deadLetters: DeadLetters;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * Returns the step of one cleanup for an old, unfinished record. A redrive or discard changes the record before it deletes
 * the item, and the record is read after the listing, so neither is undone.
 */
export function createAdopt({ table, readRow, load, listParked, deadLetters, clock }: AdoptDeps) {
  const list = once(listParked);
  return async (key: string): Promise<void> => {
    if ((await list())(key)) return;
    const [record, now] = [await table.read(key), clock.now()];
    if (record === undefined || !isDeadLettered(record, now)) return;
    // An event whose record was set aside is listed, and can claim a row, under its first ID.
    const found = await readRow(record.isAside === true ? withoutDigest(key) : (record.rowKey ?? key));
    // The row of another event with this ID says nothing about this event.
    const row = found && !isRowOfAnother(record, found) ? found : undefined;
    // A crash can leave the record unfinished, and so without an expiry time.
    if (row !== undefined && isFinished(row)) await table.save(withExpiry({ ...record, state: 'finished' }, now));
    else if (row?.discard?.isCurrent === true && (record.changedAt ?? 0) <= row.discard.at) {
      const { at, by, reason } = row.discard;
      await table.save(withExpiry({ ...record, state: 'discarded', discarded: { at, by, reason } }, now));
    } else if (record.isAside !== true || record.state !== 'parked') {
      const envelope = await load(key);
      const { parkReason = 'receives', failures, fingerprint } = record;
      if (envelope !== undefined)
        await deadLetters.send(toDeadLetter(envelope, parkReason, failures?.at(-1)?.error, undefined, fingerprint));
    }
  };
}
