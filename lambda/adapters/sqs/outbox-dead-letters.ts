import type { SQSClient } from '@aws-sdk/client-sqs';
import type { ParkReason } from '../../core/outcome.ts';
import type { QueueMessage } from '../../core/queue/queue-message.ts';
import { ACCEPTED_ATTRIBUTE } from '../../core/risks.ts';
import { textAttributes } from './send-batch.ts';
import { sendMessage } from './send-message.ts';

export type OutboxDeadLetters = ReturnType<typeof createOutboxDeadLetters>;

/** Sends parked messages to the outbox dead-letter queue. */
export const createOutboxDeadLetters = (
  client: Pick<SQSClient, 'send'>,
  queue: { readonly url: string; readonly isFifo: boolean },
) => ({
  /**
   * Sends the original message with a `reason` attribute. Resolves once SQS has stored it.
   *
   * @throws OncehookError `QUEUE_UNAVAILABLE`
   */
  send: (message: QueueMessage, reason: ParkReason): Promise<void> =>
    sendMessage(client, queue.url, {
      MessageBody: message.body,
      MessageAttributes: textAttributes({ ...message.attributes, [ACCEPTED_ATTRIBUTE]: undefined, reason }),
      ...(queue.isFifo ? fifoIds(message) : {}),
    }),
});

/**
 * Uses a new deduplication ID for each receive. SQS drops a message whose ID it has seen in the last five minutes, and
 * a message can be parked, redriven and parked again within that time.
 */
const fifoIds = ({ groupId, messageId, receives }: QueueMessage) => ({
  MessageGroupId: groupId ?? messageId,
  MessageDeduplicationId: `${messageId}-${receives}`,
});
