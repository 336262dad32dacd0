import { Duration } from 'aws-cdk-lib';
import { type IQueue, RedrivePermission } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { addQueue, addQueueWithDlq } from '../resources/add-queue.ts';
import type { PartProps } from '../resources/part-props.ts';

/**
 * Receives before a message goes to the DLQ. AWS asks for at least 5, because an invocation that was throttled counts
 * as a receive; more would keep a message that no consumer can read in the way of a FIFO group for longer.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html
 */
const MAX_RECEIVES = 5;

/** Covers a day of waiting for an unreachable database. The consumer itself dead-letters after five failed attempts. */
const MAX_SQL_RECEIVES = 500;

/** How long a consumer of the outbox queue may run: the stack's own, and, as far as the queue goes, one of yours. */
export const CONSUMER_TIMEOUT = Duration.seconds(30);

/** Where messages go that the outbox owes, and where what went wrong on the way is kept. */
export class OutboxQueues extends Construct {
  readonly outbox: IQueue;
  /** Messages that a consumer gave up, or received too often. */
  readonly deadLetters: IQueue;
  /** Batches of the stream that Lambda gave up: where they were, not what was in them. */
  readonly streamFailures: IQueue;

  constructor(scope: Construct, id: string, { settings }: Pick<PartProps, 'settings'>) {
    super(scope, id);
    const { queue, deadLetters } = addQueueWithDlq(this, {
      settings,
      name: 'outbox',
      isFifo: settings.outboxFifo,
      readerTimeout: CONSUMER_TIMEOUT,
      maxReceives: settings.sqlConsumer ? MAX_SQL_RECEIVES : MAX_RECEIVES,
    });
    this.outbox = queue;
    this.deadLetters = deadLetters;
    this.streamFailures = addQueue(this, 'StreamFailures', settings, {
      redriveAllowPolicy: { redrivePermission: RedrivePermission.DENY_ALL },
    });
  }

  /** The functions' configuration for these queues. */
  get environment() {
    return { outboxQueueUrl: this.outbox.queueUrl, outboxDlqUrl: this.deadLetters.queueUrl };
  }
}
