import type { EpochMs } from '../time.ts';
import { type InboxRow, isFinished } from './inbox-row.ts';

/**
 * What an outbox message's inbox row means for an operator:
 * - `no-row`: it has had no attempt, or its row has expired.
 * - `waiting`: its last attempt failed or crashed, its row was cleared, or a replay has followed its discard.
 * - `running`: an attempt has a live claim.
 * - `held`: an operator has parked it, and its dead letter is sent when it next returns.
 * - `parked`: its dead letter has been sent.
 * - `discarded`: the consumer drops it.
 * - `finished`: it has been applied.
 */
export type MessageState = 'no-row' | 'waiting' | 'running' | 'held' | 'parked' | 'discarded' | 'finished';

/** Whether a replay may have emitted a discarded message again. Its row changes only when that copy is attempted. */
export const mayFollowDiscard = (row: InboxRow, lastAppliedAt: EpochMs | undefined): boolean =>
  row.discard?.isCurrent === true && (lastAppliedAt ?? 0) > (row.discardedUpTo ?? 0);

/** @param lastAppliedAt When the message's event was last applied, if that is known. */
export function messageStateOf(row: InboxRow | undefined, now: EpochMs, lastAppliedAt?: EpochMs): MessageState {
  if (row === undefined) return 'no-row';
  if (isFinished(row)) return 'finished';
  if (mayFollowDiscard(row, lastAppliedAt)) return 'waiting';
  if (row.status === 'parked') return row.discard?.isCurrent === true ? 'discarded' : 'parked';
  if (row.status === 'claimed' && (row.leaseUntil ?? 0) > now) return 'running';
  return row.hold === undefined ? 'waiting' : 'held';
}
