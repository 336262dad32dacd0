/**
 * Reads why DynamoDB refused a commit.
 *
 * The reasons of a cancelled transaction are positional: index 0 is the inbox row, then come the
 * sequence row and the row of the name that the change was given, where there are any, and the handler's writes
 * follow. The first match wins. What the inbox row says comes before anything else, because
 * after it nothing else matters; and of a change that was applied under another name, neither its
 * order nor the handler's conditions say anything, because they met what its twin had written.
 */
import type { CommitPlaces } from './commit-places.ts';
import { type InboxRow, isFinished } from './inbox-row.ts';

/** One entry of `CancellationReasons`. `code` is DynamoDB's. */
export interface CancellationReason {
  readonly code: string;
  readonly message: string | undefined;
}

export type CommitVerdict =
  | { readonly kind: 'committed' }
  /** Another worker finished the event. */
  | { readonly kind: 'duplicate' }
  /** The claim ended; nothing was written. */
  | { readonly kind: 'claim-lost' }
  /** The lease ended, and another event took the `serialize` lock. */
  | { readonly kind: 'lock-lost' }
  /** A newer event of this resource was applied before. */
  | { readonly kind: 'superseded' }
  /** The change was applied before, as another event. */
  | { readonly kind: 'applied-as'; readonly key: string }
  /** A condition of the handler's; `index` counts its writes from 0. */
  | { readonly kind: 'condition-failed'; readonly index: number }
  /** Another transaction holds an item, or DynamoDB throttles: the same commit may pass in a moment. */
  | { readonly kind: 'busy'; readonly reason: 'conflict' | 'throttled' }
  /** No repetition can pass. */
  | { readonly kind: 'invalid'; readonly message: string }
  /** It may or may not have been applied. */
  | { readonly kind: 'unknown'; readonly message: string };

/** What the inbox row alone can say. */
export type InboxVerdict = Extract<
  CommitVerdict,
  { readonly kind: 'committed' | 'duplicate' | 'claim-lost' | 'superseded' }
>;

const CONFLICT = ['TransactionConflict'];
const THROTTLED = ['ThrottlingError', 'ProvisionedThroughputExceeded', 'RequestLimitExceeded'];

/**
 * What the inbox row says after its condition failed.
 *
 * @param row `undefined` when the row is gone.
 */
export function readInboxRow(row: InboxRow | undefined, token: string): InboxVerdict {
  if (row === undefined || !isFinished(row)) return { kind: 'claim-lost' };
  if (row.claimToken !== token) return { kind: 'duplicate' };
  return row.status === 'processed' ? { kind: 'committed' } : { kind: 'superseded' };
}

/** Why a transaction was cancelled, if conflicts and throttling were the only causes. */
export function busyReasonOf(reasons: readonly CancellationReason[]): 'conflict' | 'throttled' | undefined {
  const codes = reasons.map(({ code }) => code).filter((code) => code !== 'None');
  if (codes.length === 0 || !codes.every((code) => CONFLICT.includes(code) || THROTTLED.includes(code)))
    return undefined;
  return codes.some((code) => CONFLICT.includes(code)) ? 'conflict' : 'throttled';
}

export interface CancelledCommit {
  readonly token: string;
  readonly places: CommitPlaces;
  /** The old inbox row, where its condition failed. */
  readonly inboxRow: InboxRow | undefined;
  /** The old row of the given name, where its condition failed. */
  readonly nameRow: InboxRow | undefined;
}

export function readCancellation(
  reasons: readonly CancellationReason[],
  { token, places, inboxRow, nameRow }: CancelledCommit,
): CommitVerdict {
  const failed = (index: number | undefined): boolean =>
    index !== undefined && reasons[index]?.code === 'ConditionalCheckFailed';
  if (failed(0)) return readInboxRow(inboxRow, token);
  if (failed(places.alsoOnce)) {
    // Without a row the name has become free since.
    return nameRow?.appliedAs === undefined
      ? { kind: 'busy', reason: 'conflict' }
      : { kind: 'applied-as', key: nameRow.appliedAs };
  }
  if (failed(places.order) || failed(places.sharedOrder)) return { kind: 'superseded' };
  if (failed(places.lock)) return { kind: 'lock-lost' };

  const condition = reasons.findIndex((_reason, index) => index >= places.writes && failed(index));
  if (condition >= 0) return { kind: 'condition-failed', index: condition - places.writes };

  const causes = reasons.filter((reason) => reason.code !== 'None');
  if (causes.length === 0) return { kind: 'unknown', message: 'the transaction was cancelled without a reason' };
  const busy = busyReasonOf(causes);
  if (busy !== undefined) return { kind: 'busy', reason: busy };
  const invalid = causes.find(
    (reason) => reason.code === 'ValidationError' || reason.code === 'ItemCollectionSizeLimitExceeded',
  );
  if (invalid !== undefined) return { kind: 'invalid', message: invalid.message ?? invalid.code };
  return {
    kind: 'unknown',
    message: `the transaction was cancelled: ${causes.map((reason) => reason.code).join(', ')}`,
  };
}
