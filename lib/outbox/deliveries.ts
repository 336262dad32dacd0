import { Duration } from 'aws-cdk-lib';
import { EventSourceMapping } from 'aws-cdk-lib/aws-lambda';
import { Construct } from 'constructs';
import { type DeliverTo, readTargets } from '../../lambda/authoring/read-targets.ts';
import { writeEnvironment } from '../../lambda/environment.ts';
import type { Settings } from '../config/settings.ts';
import { FunctionWithRole } from '../resources/function-with-role.ts';
import { deliverGrants } from '../resources/grants.ts';
import type { IssuedSecret } from '../resources/issued-secret.ts';
import { DeliveryQueues } from './delivery-queues.ts';
import type { OutboxQueues } from './outbox-queues.ts';

/** Beside the request: reading the secret, hiding the message, and a start of the function. */
const ROOM_SECONDS = 15;

const MEMORY_MB = 512;

/** Messages of the outbox queue that one invocation splits: the most without a window to wait in. */
const SPLIT_BATCH_SIZE = 10;

/** One request an invocation, which so has all of its time, and whose failure repeats no other. */
const POST_BATCH_SIZE = 1;

/** At once, so that a backlog leaves concurrency to receive: 100 messages being split, and 50 requests to targets. */
const MAX_SPLITS = 10;
const MAX_POSTS = 50;

export interface DeliveriesProps {
  readonly settings: Settings;
  readonly deliverTo: DeliverTo;
  readonly outbox: OutboxQueues;
  readonly secret: IssuedSecret;
}

/** The consumer of the outbox queue that posts each message to the targets of the settings. */
export class Deliveries extends Construct {
  readonly queues: DeliveryQueues;
  readonly deliver: FunctionWithRole;

  constructor(scope: Construct, id: string, props: DeliveriesProps) {
    super(scope, id);
    const { settings, deliverTo, outbox, secret } = props;

    const longestRequestMs = Math.max(...readTargets(deliverTo).targets.map(({ timeout }) => timeout));
    const timeout = Duration.seconds(Math.ceil(longestRequestMs / 1000) + ROOM_SECONDS);
    this.queues = new DeliveryQueues(this, 'Queues', { settings, functionTimeout: timeout });

    this.deliver = new FunctionWithRole(this, 'Deliver', {
      settings,
      bundle: 'deliver',
      description: 'Oncehook: sends outbox messages as outbound webhooks',
      timeout,
      memoryMb: MEMORY_MB,
      environment: writeEnvironment('deliver', {
        ...settings,
        deliverTo,
        deliveriesQueueUrl: this.queues.deliveries.queueUrl,
        signingSecretId: secret.arn,
      }),
      grants: deliverGrants(outbox, this.queues, secret),
    });

    // The outbox queue hides a message for 3 minutes: less than six times what a request may take, and far more than the
    // second that splitting does.
    new EventSourceMapping(this.deliver, 'Messages', {
      target: this.deliver.lambda,
      eventSourceArn: outbox.outbox.queueArn,
      batchSize: SPLIT_BATCH_SIZE,
      reportBatchItemFailures: true,
      maxConcurrency: MAX_SPLITS,
    });
    new EventSourceMapping(this.deliver, 'Deliveries', {
      target: this.deliver.lambda,
      eventSourceArn: this.queues.deliveries.queueArn,
      batchSize: POST_BATCH_SIZE,
      reportBatchItemFailures: true,
      maxConcurrency: MAX_POSTS,
    });
  }
}
