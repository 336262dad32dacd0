import { ArnFormat, Duration, Stack } from 'aws-cdk-lib';
import { CfnQueue, type IQueue, Queue, QueueEncryption, type QueueProps, RedrivePermission } from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import { MAX_MESSAGE_BYTES } from '../../lambda/contract.ts';
import type { Settings } from '../config/settings.ts';
import { durabilityOf } from './durability.ts';
import { uniqueName } from './unique-name.ts';

/**
 * The longest SQS keeps a message. Where SQS itself moves one to a DLQ, a standard queue counts on from when it was
 * first sent, so no message is lost sooner than this after that.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/setting-up-dead-letter-queue-retention.html
 */
const RETENTION = Duration.days(14);

/** Adds a queue, with what all of them have in common. */
export function addQueue(scope: Construct, id: string, settings: Settings, props: QueueProps): Queue {
  const queue = new Queue(scope, id, {
    retentionPeriod: RETENTION,
    encryption: QueueEncryption.SQS_MANAGED,
    enforceSSL: true,
    // A message of a queue is nowhere else.
    removalPolicy: durabilityOf(settings).removalPolicy,
    ...props,
  });
  // What large events and messages need. Not by the prop: older versions of the CDK hold it against the old limit.
  const { defaultChild } = queue.node;
  if (defaultChild instanceof CfnQueue) defaultChild.maximumMessageSize = MAX_MESSAGE_BYTES;
  return queue;
}

/**
 * A received message is hidden for so many times what its reader may take: AWS's advice. Lambda refuses a mapping whose
 * function may run longer than its message is hidden.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html
 */
const VISIBILITY_IN_TIMEOUTS = 6;

export interface QueueWithDlqProps {
  readonly settings: Settings;
  /** What the queue is for: the middle of its name. */
  readonly name: string;
  readonly isFifo: boolean;
  /** How long a function that reads it may run. */
  readonly readerTimeout: Duration;
  /** Receives before SQS itself moves a message to the DLQ. */
  readonly maxReceives: number;
}

export interface QueueWithDlq {
  readonly queue: IQueue;
  readonly deadLetters: IQueue;
}

/** A queue and its DLQ, which no other queue may take for its own. They become `Queue` and `DeadLetters` of `scope`. */
export function addQueueWithDlq(scope: Construct, props: QueueWithDlqProps): QueueWithDlq {
  const { settings, name, isFifo, readerTimeout, maxReceives } = props;
  // A DLQ is of the kind of its source.
  const kind: QueueProps = isFifo ? { fifo: true, contentBasedDeduplication: false } : {};
  // Not CloudFormation's own: queue and DLQ have to name each other, which two references cannot.
  const queueName = uniqueName(scope, settings.ownPart, name, isFifo ? '.fifo' : '');

  const deadLetters = addQueue(scope, 'DeadLetters', settings, {
    ...kind,
    redriveAllowPolicy: {
      redrivePermission: RedrivePermission.BY_QUEUE,
      sourceQueues: [Queue.fromQueueArn(scope, 'Source', arnOf(scope, queueName))],
    },
  });
  const queue = addQueue(scope, 'Queue', settings, {
    ...kind,
    queueName,
    visibilityTimeout: Duration.seconds(VISIBILITY_IN_TIMEOUTS * readerTimeout.toSeconds()),
    deadLetterQueue: { queue: deadLetters, maxReceiveCount: maxReceives },
  });

  return { queue, deadLetters };
}

const arnOf = (scope: Construct, queueName: string): string =>
  Stack.of(scope).formatArn({ service: 'sqs', resource: queueName, arnFormat: ArnFormat.NO_RESOURCE_NAME });
