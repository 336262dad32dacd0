import { ChangeMessageVisibilityCommand, type SQSClient } from '@aws-sdk/client-sqs';
import type { Telemetry } from '../../core/ports.ts';
import type { QueueMessage } from '../../core/queue/queue-message.ts';
import type { DurationMs } from '../../core/time.ts';

/**
 * How long SQS hides a message at most, counted from its receipt: 12 hours, less a margin for the time since then, the
 * 15 minutes that a function may run at most.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_ChangeMessageVisibility.html
 */
const MAX_HIDDEN_SECONDS = 12 * 3600 - 900;

export type MessageVisibility = ReturnType<typeof createMessageVisibility>;

/** Says when a message that is kept comes again. */
export const createMessageVisibility = (
  client: Pick<SQSClient, 'send'>,
  url: string,
  telemetry: Pick<Telemetry, 'warn'>,
) => ({
  /**
   * Hides a received message for so long from now; more than SQS allows becomes what it allows. Nothing is thrown: if
   * it fails, the message comes again when the queue's own time-out ends.
   */
  async hide(message: QueueMessage, duration: DurationMs): Promise<void> {
    try {
      await client.send(
        new ChangeMessageVisibilityCommand({
          QueueUrl: url,
          ReceiptHandle: message.receipt,
          VisibilityTimeout: Math.min(MAX_HIDDEN_SECONDS, Math.max(0, Math.ceil(duration / 1000))),
        }),
      );
    } catch (error) {
      telemetry.warn('a message could not be delayed, and returns after the visibility timeout', {
        messageId: message.messageId,
        errorName: error instanceof Error ? error.name : typeof error,
      });
    }
  },
});
