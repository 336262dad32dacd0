import type { IBucket } from 'aws-cdk-lib/aws-s3';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { Duration } from 'aws-cdk-lib/core';
import { Construct } from 'constructs';
import { MAX_RECEIVES } from '../../lambda/contract.ts';
import { addQueueWithDlq } from './add-queue.ts';
import { Bodies } from './bodies.ts';
import type { PartProps } from './part-props.ts';

/**
 * The queue in which verified events wait for their next attempt, its dead-letter queue, and the bucket for large
 * bodies.
 */
export class EventsQueues extends Construct {
  readonly events: IQueue;
  /** Parked events on their way to the keeper. */
  readonly deadLetters: IQueue;
  /** Bodies that are too large for an SQS message. */
  readonly bodies: IBucket;

  constructor(scope: Construct, id: string, { settings }: Pick<PartProps, 'settings'>) {
    super(scope, id);
    const { queue, deadLetters } = addQueueWithDlq(this, {
      settings,
      name: 'events',
      // Events are retried independently. Ordering is enforced by the commit, not by the queue.
      isFifo: false,
      readerTimeout: Duration.seconds(settings.workTimeoutSeconds),
      maxReceives: MAX_RECEIVES.events,
    });
    this.events = queue;
    this.deadLetters = deadLetters;
    this.bodies = new Bodies(this, 'Bodies', { settings }).bucket;
  }

  /** The functions' configuration for these queues. */
  get environment() {
    return {
      eventsQueueUrl: this.events.queueUrl,
      eventsDlqUrl: this.deadLetters.queueUrl,
      bodiesBucket: this.bodies.bucketName,
    };
  }
}
