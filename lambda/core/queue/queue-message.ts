import { type DurationMs, type EpochMs, seconds } from '../time.ts';

/**
 * The longest visibility timeout that can be set. SQS allows 12 hours from the receive, and up to 15 minutes of that
 * may have passed in the function.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_ChangeMessageVisibility.html
 */
export const MAX_HIDDEN: DurationMs = seconds(12 * 3600 - 900);

/** An SQS message as a Lambda function receives it. */
export interface QueueMessage {
  readonly messageId: string;
  /** The receipt handle of this receive. */
  readonly receipt: string;
  readonly body: string;
  /** The receive count, including this receive. */
  readonly receives: number;
  /** When the message was sent. A redrive resets it, and so does a move to a FIFO dead-letter queue. */
  readonly sentAt: EpochMs | undefined;
  readonly firstReceivedAt: EpochMs | undefined;
  /** The message group ID. Set only for a FIFO queue. */
  readonly groupId: string | undefined;
  /** The message's position in its group. Set only for a FIFO queue. */
  readonly sequenceNumber?: string | undefined;
  /** The string message attributes, by name. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** Whether a received message is deleted (`done`) or left in the queue for redelivery (`keep`). */
export type MessageOutcome = 'done' | 'keep';
