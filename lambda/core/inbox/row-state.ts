/**
 * Decides what an inbox row means for an operator. Commands and the console switch on this state, and do not decode the
 * row's marks. The stored status is not enough, because a hold is stored as `failed` and
 * a discard as `parked`. What a row means for a worker is decided in `claim-verdict.ts` and `message-verdict.ts`.
 */
import type { EpochMs } from '../time.ts';
import type { InboxRow } from './inbox-row.ts';

export type RowState =
  /** An attempt has a live claim. */
  | 'running'
  /** An attempt's lease has ended, and any worker may take over. */
  | 'crashed'
  | 'failed'
  /** An operator has parked a message, whose dead letter is sent when it next returns to the consumer. */
  | 'held'
  /** The consumer has claimed a held message to send its dead letter. */
  | 'parking'
  | 'parked'
  | 'discarded'
  /** A replay has emitted a discarded message again. Its row changes only when that copy is attempted. */
  | 'emitted'
  | 'cleared'
  | 'processed'
  | 'superseded';

/** What a state depends on besides the row. */
export interface RowFacts {
  /** Without it, every lease counts as live. */
  readonly now?: EpochMs | undefined;
  /** For a message: when its event last emitted it. */
  readonly emittedAt?: EpochMs | undefined;
}

export function stateOf(row: InboxRow, { now, emittedAt }: RowFacts = {}): RowState {
  const isHeld = row.hold !== undefined;
  switch (row.status) {
    case 'claimed':
      if ((row.leaseUntil ?? 0) > (now ?? 0)) return isHeld ? 'parking' : 'running';
      return isHeld ? 'held' : 'crashed';
    case 'failed':
      return isHeld ? 'held' : 'failed';
    case 'parked':
      if (row.discard?.isCurrent !== true) return 'parked';
      return (emittedAt ?? 0) > (row.discardedUpTo ?? 0) ? 'emitted' : 'discarded';
    default:
      return row.status;
  }
}

/** Whether an attempt has the row, so that an operator must not change it. */
export const isRunning = (state: RowState): boolean => state === 'running' || state === 'parking';

/** Whether a message is stopped, but has no dead letter yet. */
export const isOnHold = (state: RowState): boolean => state === 'held' || state === 'parking';

/** Whether another attempt follows without an operator. */
export const awaitsAttempt = (state: RowState): boolean => ['failed', 'crashed', 'cleared', 'emitted'].includes(state);
