import { type IQueue, RedrivePermission } from 'aws-cdk-lib/aws-sqs';
import { Duration } from 'aws-cdk-lib/core';
import { Construct } from 'constructs';
import { MAX_RECEIVES } from '../../lambda/contract.ts';
import { addQueue, addQueueWithDlq } from './add-queue.ts';
import type { PartProps } from './part-props.ts';

/** The function of `deliverTo` can read the outbox queue too, and Lambda refuses a visibility timeout below its own. */
const MIN_READER_SECONDS = 30;

/** The outbox queue, its dead-letter queue and the queue of stream failures. */
export class OutboxQueues extends Construct {
  readonly outbox: IQueue;
  /** Messages that a consumer stopped retrying, or that exceeded the maximum receive count. */
  readonly deadLetters: IQueue;
  /** Stream batches that Lambda discarded. Each message has the batch's position in the stream, not its records. */
  readonly streamFailures: IQueue;

  constructor(scope: Construct, id: string, { settings }: Pick<PartProps, 'settings'>) {
    super(scope, id);
    const { queue, deadLetters } = addQueueWithDlq(this, {
      settings,
      name: 'outbox',
      isFifo: settings.outboxFifo,
      readerTimeout: Duration.seconds(Math.max(MIN_READER_SECONDS, settings.consumeTimeoutSeconds)),
      maxReceives: settings.hasConsumer ? MAX_RECEIVES.consumer : MAX_RECEIVES.externalConsumer,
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
