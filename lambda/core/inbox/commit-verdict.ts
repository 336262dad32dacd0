/**
 * Interprets why DynamoDB cancelled a commit.
 *
 * Cancellation reasons are positional: the inbox row is at index 0, followed by the sequence and `alsoOnce` rows if
 * there are any, and then the handler's writes. When several conditions fail, the inbox row is checked first, because
 * nothing else matters once the claim has ended. The `alsoOnce` row is next: if a twin was applied, its writes may be
 * the only reason why the sequence and the handler's conditions failed.
 */
import type { CommitPositions } from './commit-positions.ts';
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
  /** An event holds the `alsoOnce` name, whose row this is. */
  | { readonly kind: 'applied-as'; readonly row: InboxRow }
  /** One of the handler's conditions failed. `index` is the zero-based position among its writes. */
  | { readonly kind: 'condition-failed'; readonly index: number }
  /** A transaction conflict or throttling. The same commit may succeed if it is retried. */
  | { readonly kind: 'busy'; readonly reason: 'conflict' | 'throttled' }
  /**
   * The request is invalid, so a retry cannot succeed. `index` is the position of the rejected item relative to the
   * handler's first write, if DynamoDB reported it.
   */
  | { readonly kind: 'invalid'; readonly message: string; readonly index?: number }
  /** The commit may or may not have been applied. */
  | { readonly kind: 'unknown'; readonly message: string };

/** The results that can be determined from the inbox row. */
export type InboxVerdict = Extract<
  CommitVerdict,
  { readonly kind: 'committed' | 'duplicate' | 'claim-lost' | 'superseded' }
>;

const CONFLICT = ['TransactionConflict'];
const THROTTLED = ['ThrottlingError', 'ProvisionedThroughputExceeded', 'RequestLimitExceeded'];

/**
 * Interprets the inbox row after its condition failed.
 *
 * @param row `undefined` if the row no longer exists.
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
  readonly positions: CommitPositions;
  /** The existing inbox row, if its condition failed. */
  readonly inboxRow: InboxRow | undefined;
  /** The existing `alsoOnce` row, if its condition failed. */
  readonly nameRow: InboxRow | undefined;
}

export function readCancellation(
  reasons: readonly CancellationReason[],
  { token, positions, inboxRow, nameRow }: CancelledCommit,
): CommitVerdict {
  const failed = (index: number | undefined): boolean =>
    index !== undefined && reasons[index]?.code === 'ConditionalCheckFailed';
  if (failed(0)) return readInboxRow(inboxRow, token);
  if (failed(positions.alsoOnce)) {
    // If the row has since been deleted, the name is free and the commit can be retried.
    return nameRow?.appliedAs === undefined
      ? { kind: 'busy', reason: 'conflict' }
      : { kind: 'applied-as', row: nameRow };
  }
  if (failed(positions.order) || failed(positions.sharedOrder)) return { kind: 'superseded' };
  if (failed(positions.lock)) return { kind: 'lock-lost' };

  const condition = reasons.findIndex((_reason, index) => index >= positions.writes && failed(index));
  if (condition >= 0) return { kind: 'condition-failed', index: condition - positions.writes };

  const causes = reasons.filter((reason) => reason.code !== 'None');
  if (causes.length === 0) return { kind: 'unknown', message: 'the transaction was cancelled without a reason' };
  const busy = busyReasonOf(causes);
  if (busy !== undefined) return { kind: 'busy', reason: busy };
  const invalid = causes.find(
    (reason) => reason.code === 'ValidationError' || reason.code === 'ItemCollectionSizeLimitExceeded',
  );
  if (invalid !== undefined)
    return {
      kind: 'invalid',
      message: invalid.message ?? invalid.code,
      index: reasons.indexOf(invalid) - positions.writes,
    };
  return {
    kind: 'unknown',
    message: `the transaction was cancelled: ${causes.map((reason) => reason.code).join(', ')}`,
  };
}
