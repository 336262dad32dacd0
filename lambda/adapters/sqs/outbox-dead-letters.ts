import type { SQSClient } from '@aws-sdk/client-sqs';
import type { ParkReason } from '../../core/outcome.ts';
import type { QueueMessage } from '../../core/queue/queue-message.ts';
import { textAttributes } from './send-batch.ts';
import { sendMessage } from './send-message.ts';

export type OutboxDeadLetters = ReturnType<typeof createOutboxDeadLetters>;

/** The outbox DLQ in SQS, as far as we fill it ourselves. */
export const createOutboxDeadLetters = (
  client: Pick<SQSClient, 'send'>,
  queue: { readonly url: string; readonly isFifo: boolean },
) => ({
  /**
   * Sends the message as it came, with the reason. Resolves when it is kept.
   *
   * @throws OncehookError `QUEUE_UNAVAILABLE`
   */
  send: (message: QueueMessage, reason: ParkReason): Promise<void> =>
    sendMessage(client, queue.url, {
      MessageBody: message.body,
      // As the message first was: a decision about its age was for this one time.
      MessageAttributes: textAttributes({ ...message.attributes, force: undefined, reason }),
      ...(queue.isFifo ? fifoIds(message) : {}),
    }),
});

/**
 * One deduplication id a receive. SQS drops what carries an id that it had within five minutes, and a message may be
 * parked, redriven and parked again in less.
 */
const fifoIds = ({ groupId, messageId, receives }: QueueMessage) => ({
  MessageGroupId: groupId ?? messageId,
  MessageDeduplicationId: `${messageId}-${receives}`,
});
