/**
 * Sends a commit and interprets the response. Every expected result is returned as a value, and only a misconfiguration
 * throws.
 */

import {
  type DynamoDBClient,
  type CancellationReason as RawReason,
  TransactWriteItemsCommand,
  type TransactWriteItemsCommandInput,
  UpdateItemCommand,
  type UpdateItemCommandInput,
} from '@aws-sdk/client-dynamodb';
import { decodeItem } from '../../core/encoding/attribute-value.ts';
import type { ChangeName } from '../../core/inbox/change-name.ts';
import { positionsOf } from '../../core/inbox/commit-positions.ts';
import type { CommitRequest, EncodedWrite } from '../../core/inbox/commit-request.ts';
import { type CommitVerdict, readCancellation, readInboxRow } from '../../core/inbox/commit-verdict.ts';
import type { InboxRow } from '../../core/inbox/inbox-row.ts';
import { holdsFor } from '../../core/inbox/read-guard.ts';
import { decodeRow } from './inbox-item.ts';
import {
  isConditionFailed,
  isMisconfigured,
  isThrottled,
  isTransactionConflict,
  nameOf,
  translateError,
} from './translate-error.ts';
import { fromWire, type WireItem } from './wire-item.ts';

/** The write whose condition failed, with the item's current state. */
export interface FailedWrite {
  readonly table: string;
  /** The item's key. For a `Put`, it is the whole item that was to be written. */
  readonly key: Readonly<Record<string, unknown>>;
  readonly item: Readonly<Record<string, unknown>> | undefined;
}

export type CommitResult =
  | Exclude<CommitVerdict, { readonly kind: 'condition-failed' }>
  /** An item changed after `work.get` read it. */
  | { readonly kind: 'read-conflict' }
  /** `index` is the position among the request's `writes`. */
  | { readonly kind: 'condition-failed'; readonly index: number; readonly refused: FailedWrite };

/** Sends the commit. Every call sends the same bytes, so a repeated commit is applied only once. */
export type SendCommit = () => Promise<CommitResult>;

type Sender = Pick<DynamoDBClient, 'send'>;

/** A strongly consistent read of an inbox row, for when a failed condition does not return the item. */
type ReadRow = (key: string) => Promise<InboxRow | undefined>;

export async function sendTransaction(
  client: Sender,
  input: TransactWriteItemsCommandInput,
  request: CommitRequest,
  readRow: ReadRow,
): Promise<CommitResult> {
  try {
    await client.send(new TransactWriteItemsCommand(input));
    return { kind: 'committed' };
  } catch (error) {
    const reasons = reasonsOf(error);
    if (reasons === undefined) return readFailure(error);

    const positions = positionsOf(request);
    const refusedRow = async (index: number | undefined, name: ChangeName | undefined) => {
      const reason = index === undefined ? undefined : reasons[index];
      if (name === undefined || reason?.Code !== 'ConditionalCheckFailed') return undefined;
      return oldRow(reason.Item, name.key, readRow);
    };
    const verdict = readCancellation(
      reasons.map((reason) => ({ code: reason.Code ?? 'None', message: reason.Message })),
      {
        token: request.claim.token,
        positions,
        inboxRow: await refusedRow(0, request.claim.event),
        nameRow: await refusedRow(positions.alsoOnce, request.alsoOnce),
      },
    );
    if (verdict.kind !== 'condition-failed') return verdict;
    // A failed guard (the condition that `work.get` adds) is reported before the handler's own conditions, because the
    // handler may have built those from stale data.
    if (request.writes.some((write, n) => hasFailedGuard(write, reasons[positions.writes + n])))
      return { kind: 'read-conflict' };
    return {
      ...verdict,
      refused: failedWrite(request, verdict.index, reasons[verdict.index + positions.writes]?.Item),
    };
  }
}

/**
 * Whether a write failed because an item changed after `work.get` read it. That guard can share its expression with the
 * handler's own condition, so the returned item is used to tell which part failed.
 */
function hasFailedGuard({ guards, input }: EncodedWrite, reason: RawReason | undefined): boolean {
  if (guards === undefined || reason?.Code !== 'ConditionalCheckFailed') return false;
  const item = reason.Item === undefined ? undefined : fromWire(reason.Item);
  return input['ConditionExpression'] === undefined || guards.some((guard) => !holdsFor(guard, item));
}

/** The cheaper commit of an event that wrote nothing: one update with the same condition. */
export async function sendUpdate(
  client: Sender,
  input: UpdateItemCommandInput,
  request: CommitRequest,
  readRow: ReadRow,
): Promise<CommitResult> {
  try {
    await client.send(new UpdateItemCommand(input));
    return { kind: 'committed' };
  } catch (error) {
    if (!isConditionFailed(error)) return readFailure(error);
    return readInboxRow(await oldRow(itemOf(error), request.claim.event.key, readRow), request.claim.token);
  }
}

function readFailure(error: unknown): CommitResult {
  if (isMisconfigured(error)) throw translateError(error, 'commit');
  if (isThrottled(error)) return { kind: 'busy', reason: 'throttled' };
  if (isTransactionConflict(error)) return { kind: 'busy', reason: 'conflict' };
  // The request is invalid, so nothing was written and a retry cannot succeed.
  if (nameOf(error) === 'ValidationException')
    return { kind: 'invalid', message: error instanceof Error ? error.message : 'refused' };
  return { kind: 'unknown', message: nameOf(error) || 'no response' };
}

// Some DynamoDB versions omit the item from a failed condition, so a read confirms that the row is really missing.
const oldRow = async (item: WireItem | undefined, key: string, readRow: ReadRow): Promise<InboxRow | undefined> =>
  item === undefined ? await readRow(key) : decodeRow(item);

/** The item that came with a failed condition, in wire form: the SDK never decodes it. */
export const itemOf = (error: unknown): WireItem | undefined =>
  typeof error === 'object' && error !== null && 'Item' in error ? (error.Item as WireItem | undefined) : undefined;

/** The reasons of a cancelled transaction, one for each item. */
export const reasonsOf = (error: unknown): readonly RawReason[] | undefined =>
  nameOf(error) === 'TransactionCanceledException' &&
  typeof error === 'object' &&
  error !== null &&
  'CancellationReasons' in error
    ? (error.CancellationReasons as readonly RawReason[] | undefined)
    : undefined;

function failedWrite(request: CommitRequest, index: number, item: WireItem | undefined): FailedWrite {
  const write = request.writes[index];
  return {
    table: write?.table ?? 'unknown',
    key: decodeItem(write?.attributes ?? {}),
    item: item === undefined ? undefined : decodeItem(fromWire(item)),
  };
}
