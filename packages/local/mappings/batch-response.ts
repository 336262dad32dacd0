import type { InvocationResult } from '../functions/invocation.ts';
import { readItemFailures } from './item-failures.ts';

/** The meaning of a function's response for the stream batch that it received. */
export type BatchVerdict =
  | { readonly kind: 'done' }
  /** The records before `index` succeeded, and the rest are retried. */
  | { readonly kind: 'failed-from'; readonly index: number }
  /** The invocation failed, so the entire batch failed. */
  | { readonly kind: 'failed' }
  /** The function was not run. */
  | { readonly kind: 'throttled' };

/**
 * Interprets the result of a stream batch. With `ReportBatchItemFailures`, an empty response or an empty list means
 * success, and the lowest failed sequence number is where the retry starts. A malformed response, or a sequence number
 * that is not in the batch, fails the entire batch.
 *
 * @param sequenceNumbers the batch's sequence numbers, in order
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-ddb-batchfailurereporting.html
 */
export function readBatchResponse(
  result: InvocationResult,
  sequenceNumbers: readonly string[],
  reportsItemFailures: boolean,
): BatchVerdict {
  if (result.kind === 'throttled') return { kind: 'throttled' };
  if (result.kind !== 'returned') return { kind: 'failed' };
  if (!reportsItemFailures) return { kind: 'done' };
  const failures = readItemFailures(result.payload);
  if (failures === 'malformed') return { kind: 'failed-from', index: 0 };
  if (failures.length === 0) return { kind: 'done' };
  // An unknown sequence number has index -1, so the entire batch is retried.
  const lowest = Math.min(...failures.map((failure) => sequenceNumbers.indexOf(failure)));
  return { kind: 'failed-from', index: Math.max(0, lowest) };
}
