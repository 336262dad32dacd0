/** Recognizes the row of another event with a dead letter's ID, which the dead letter's discard must leave alone. */

import { type InboxRow, storedType } from '../../lambda/core/inbox/inbox-row.ts';
import type { ParkReason } from '../../lambda/core/outcome.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { type DeadLetter, NO_MESSAGE } from '../../lambda/keep/dead-letter.ts';
import { comparePayload } from '../../lambda/keep/settled.ts';

/**
 * An event that is parked for one of these reasons has no claim, so another event can take its ID. After a claim, another
 * event moves to a second ID instead, and a row with other bytes belongs to a retry.
 */
const UNCLAIMED: readonly string[] = ['no-handler', 'unknown-source', 'body-gone', 'malformed'] satisfies ParkReason[];

export function isRowOfOtherEvent(deadLetter: DeadLetter, row: InboxRow, now: EpochMs): boolean {
  if (deadLetter.kind !== 'event' || row.key !== deadLetter.identity) return false;
  if (!deadLetter.types.map(storedType).includes(row.type)) return true;
  // An erasure builds a dead letter without a payload from the event's record.
  if (deadLetter.message.messageId === NO_MESSAGE.messageId) return false;
  return (
    UNCLAIMED.includes(deadLetter.reason) &&
    row.fingerprint !== undefined &&
    comparePayload(deadLetter, row, now) === 'other'
  );
}
