/** Tells a failure from a wait, because an inbox row records either as its last error. */
import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { isWaiting } from './shown-status.ts';

/** The errors of an attempt that lost a race with another. They are a problem only if the event keeps waiting. */
const CONTENTION = ['LockBusy', 'LockLost', 'ReadConflict', 'SequenceChanged', 'EarlierIdTaken', 'TooLittleTime'];

export const hasFailed = ({ lastError }: InboxRecord): boolean =>
  lastError !== undefined && !isWaiting(lastError) && !CONTENTION.includes(lastError.name);

/**
 * A failure keeps a message's key locked, so in an outage the last error of many failing messages is a wait. A wait
 * counts as no attempt, and a timeout without `retryFor` counts only as an attempt.
 */
export const isLockedOut = ({ row, lastError }: InboxRecord): boolean =>
  row.attempts > 0 && lastError?.name === 'LockBusy';

/** These are waits too, but unusual enough that `doctor` reports them at once. */
const isUnusualWait = ({ lastError }: InboxRecord): boolean =>
  ['DefaultScope', 'DatabaseBusy', 'RepairRunning'].includes(lastError?.name ?? '') ||
  lastError?.kind === 'commit-busy' ||
  lastError?.kind === 'route-busy';

/** A wait must not hide a failure. A message that is locked out comes second, because its wait quotes its failure. */
export function rankOf(record: InboxRecord): number {
  if (hasFailed(record)) return isUnusualWait(record) ? 2 : 0;
  if (isLockedOut(record)) return 1;
  return isWaiting(record.lastError) ? 4 : 3;
}
