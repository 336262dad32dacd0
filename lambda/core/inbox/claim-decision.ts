/**
 * What the row that is already there means for somebody who wants to claim the event.
 *
 * The conditional put of the claim returns the old row when it fails, and this table reads it.
 * The order matters: my own token first, because a put whose answer was lost is sent again by the
 * SDK and fails on its own row; taking that for a duplicate would acknowledge an event that nobody
 * works on.
 */
import { assertNever } from '../assert-never.ts';
import { type EpochMs, seconds } from '../time.ts';
import { type InboxRow, isExpired } from './inbox-row.ts';

export type ClaimDecision =
  /** My put was applied and its answer lost. */
  | { readonly kind: 'mine' }
  | { readonly kind: 'in-progress'; readonly leaseUntil: EpochMs }
  | { readonly kind: 'duplicate' }
  /** Finished, but its window has passed and DynamoDB has not deleted it yet. */
  | { readonly kind: 'forgotten' }
  /** A copy that is older than the parking: automatic attempts have ended. */
  | { readonly kind: 'already-parked' }
  | { readonly kind: 'take-over'; readonly attempts: number; readonly failures: number };

/** A copy that comes from a queue. */
export interface QueuedCopy {
  /** When it was put there, by the queue's clock. */
  readonly sentAt: EpochMs;
  /** Somebody put it back to work after it was parked. The message says so itself. */
  readonly isRedrive: boolean;
  /** When the delivery that it carries was received. Unlike `sentAt`, it stays the same when the copy is postponed. */
  readonly receivedAt?: EpochMs | undefined;
  /** An operator redrove it with `--process-unconfirmed`. Other overrides do not cover an unconfirmed event. */
  readonly resendsUnconfirmed?: boolean;
}

/** @param copy Absent for a delivery. */
export function decideClaim(row: InboxRow, token: string, now: EpochMs, copy?: QueuedCopy): ClaimDecision {
  switch (row.status) {
    case 'claimed':
      if (row.claimToken === token) return { kind: 'mine' };
      if (row.leaseUntil !== undefined && row.leaseUntil > now)
        return { kind: 'in-progress', leaseUntil: row.leaseUntil };
      return nextAttempt(row, copy);
    case 'processed':
    case 'superseded':
      return isExpired(row, now) ? { kind: 'forgotten' } : { kind: 'duplicate' };
    case 'failed':
      return nextAttempt(row, copy);
    case 'parked':
      return decideParked(row, copy);
    case 'cleared':
      return ANEW;
    default:
      return assertNever(row.status);
  }
}

/** Somebody may have fixed what was wrong: the attempts begin anew. */
const ANEW = { kind: 'take-over', attempts: 1, failures: 0 } as const;

/**
 * An event is in the dead-letter queue before its row says so, so a redrive may find a row that is still claimed, or
 * given back with every attempt used up. It begins anew all the same, but once: its message comes again after a
 * failure, and the row then has its time. That time and the message's are both the queue's.
 */
const nextAttempt = (row: InboxRow, copy: QueuedCopy | undefined): ClaimDecision =>
  copy?.isRedrive === true && isNewRedrive(row, copy.sentAt)
    ? ANEW
    : { kind: 'take-over', attempts: row.attempts + 1, failures: row.failures };

/** Whether no attempt was made yet for a redrive that was sent then, nor for a later one. */
export const isNewRedrive = (row: InboxRow, redrivenAt: EpochMs | undefined): boolean =>
  redrivenAt !== undefined && redrivenAt > (row.redrivenAt ?? 0);

/** How far the clocks of SQS and of the functions may differ. */
const CLOCK_DIFFERENCE = seconds(10);

/**
 * Whoever delivers or redrives a parked event wants it tried again. Any other copy was queued before the parking, as one
 * more of the automatic attempts that ended with it, or after it, for a new delivery. Where the clocks cannot tell, it is
 * an attempt: the last one once more, and not all of them.
 */
function decideParked(row: InboxRow, copy: QueuedCopy | undefined): ClaimDecision {
  if (copy !== undefined && row.operatorPark?.isCurrent === true)
    return liftsOperatorPark(row, row.operatorPark.at, copy) ? ANEW : { kind: 'already-parked' };
  if (copy === undefined || copy.isRedrive || row.failedAt === undefined) return ANEW;
  const later = copy.sentAt - row.failedAt;
  if (later < -CLOCK_DIFFERENCE) return { kind: 'already-parked' };
  if (later > CLOCK_DIFFERENCE) return ANEW;
  return { kind: 'take-over', attempts: row.attempts, failures: Math.min(row.failures, row.attempts - 1) };
}

/**
 * The message that holds an event's schedule is still queued when an operator parks it, and may be an earlier redrive. A
 * redrive without an attempt so far always counts, because it may have consumed the operator's dead letter.
 */
const liftsOperatorPark = (row: InboxRow, parkedAt: EpochMs, copy: QueuedCopy): boolean =>
  copy.isRedrive ? isNewRedrive(row, copy.sentAt) : (copy.receivedAt ?? 0) > parkedAt;

/** An extra attempt claims only a failed row, so it cannot repeat an applied event or restart a parked one. */
export const allowsExtraAttempt = (row: InboxRow | undefined, token: string): boolean =>
  row?.status === 'failed' || (row?.status === 'claimed' && row.claimToken === token);
