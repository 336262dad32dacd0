import { type InboxRow, TWIN_MISMATCH } from '../core/inbox/inbox-row.ts';
import { hours } from '../core/time.ts';

/** Infers from a message's last error whether it was parked as `permanent`. Before 0.13.0, its row stored no reason. */
export function hasFailedPermanently(row: InboxRow): boolean {
  const { lastError, status, attempts, receivedAt, failedAt = Infinity, operatorPark } = row;
  switch (lastError?.name) {
    case 'Permanent':
      // A missing handler throws `Permanent` too.
      return lastError.kind !== 'no-handler';
    case 'CommitFailed':
      return lastError.kind !== 'commit-busy' && lastError.kind !== 'commit-unknown';
    case 'OncehookError':
      // An outage has this name too, but needs a second attempt, a day of uncounted ones, or an operator to be parked.
      return attempts === 1 && failedAt - receivedAt < hours(23) && status === 'parked' && operatorPark === undefined;
    default:
      return lastError?.name === TWIN_MISMATCH;
  }
}
