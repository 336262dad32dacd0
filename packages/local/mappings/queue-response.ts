import type { InvocationResult } from '../functions/invocation.ts';
import { readItemFailures } from './item-failures.ts';

/**
 * Returns the IDs of the messages that the function processed successfully. With `ReportBatchItemFailures`, the listed
 * messages have failed. The entire batch fails if the invocation fails, the response is malformed, or it lists an ID
 * that is not in the batch.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-errorhandling.html
 */
export function readQueueResponse(
  result: InvocationResult,
  messageIds: readonly string[],
  reportsItemFailures: boolean,
): readonly string[] {
  if (result.kind !== 'returned') return [];
  if (!reportsItemFailures) return messageIds;
  const failures = readItemFailures(result.payload);
  if (failures === 'malformed' || !failures.every((id) => messageIds.includes(id))) return [];
  return messageIds.filter((id) => !failures.includes(id));
}
