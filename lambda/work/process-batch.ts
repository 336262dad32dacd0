import type { MessageOutcome, QueueMessage } from '../core/queue/queue-message.ts';

/** The partial batch response for a queue or a stream. Lambda retries the listed items. */
export interface BatchResponse {
  readonly batchItemFailures: readonly { readonly itemIdentifier: string }[];
}

/**
 * Passes each message to `handle`, sequentially. Once a message of a FIFO group is kept for a retry, the group's later
 * messages are skipped, and SQS redelivers them after it.
 *
 * @param release Called for each skipped message, to make it visible again. An invisible message blocks its group, so
 * leaving it invisible would delay the retry of the kept message.
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-errorhandling.html
 */
export async function processBatch(
  messages: readonly QueueMessage[],
  handle: (message: QueueMessage) => Promise<MessageOutcome>,
  release: (message: QueueMessage) => Promise<void> = async () => {},
): Promise<BatchResponse> {
  const kept: QueueMessage[] = [];
  const heldGroups = new Set<string>();
  for (const message of messages) {
    const isHeld = message.groupId !== undefined && heldGroups.has(message.groupId);
    if (isHeld) await release(message);
    else if ((await handle(message)) === 'done') continue;
    kept.push(message);
    if (message.groupId !== undefined) heldGroups.add(message.groupId);
  }
  return { batchItemFailures: kept.map(({ messageId }) => ({ itemIdentifier: messageId })) };
}
