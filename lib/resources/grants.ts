import { Aws } from 'aws-cdk-lib';
import { Effect, PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import type { ISecret } from 'aws-cdk-lib/aws-secretsmanager';
import { DOCUMENTS_KEY } from '../../lambda/contract.ts';
import type { DeliveryQueues } from '../outbox/delivery-queues.ts';
import type { OutboxQueues } from '../outbox/outbox-queues.ts';
import type { EventsQueues } from '../worker/events-queues.ts';
import type { IssuedSecret } from './issued-secret.ts';
import type { Storage } from './storage.ts';

/**
 * What DynamoDB does with a customer's key in the name of its caller. AWS's page has `ReEncrypt*` and
 * `GenerateDataKey*`; these are the actions behind the stars.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/encryption.usagenotes.html
 */
const KEY_ACTIONS = [
  'kms:Encrypt',
  'kms:Decrypt',
  'kms:ReEncryptFrom',
  'kms:ReEncryptTo',
  'kms:GenerateDataKey',
  'kms:GenerateDataKeyWithoutPlaintext',
  'kms:DescribeKey',
];

/**
 * What Lambda does with a queue in the name of the function that it calls with its messages.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html
 */
const READ_QUEUE = ['sqs:ReceiveMessage', 'sqs:DeleteMessage', 'sqs:GetQueueAttributes'];

/**
 * Everything `receive` may do, besides logging. A transaction needs
 * no action of its own: DynamoDB asks for the action of each item in it.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/transaction-apis-iam.html
 */
export function receiveGrants(
  storage: Storage,
  secret: IssuedSecret,
  queues: EventsQueues,
): readonly PolicyStatement[] {
  return [
    ...processGrants(storage),
    allow(['secretsmanager:GetSecretValue'], secret.arn),
    // An event that is to be tried again, and one that is given up; their bodies where they are too large.
    allow(['sqs:SendMessage'], queues.events.queueArn),
    allow(['sqs:SendMessage'], queues.deadLetters.queueArn),
    allow(['s3:PutObject'], queues.bodies.arnForObjects('*')),
    // Certificates and keys that verified something, so that a new instance has them.
    allow(['s3:GetObject'], queues.bodies.arnForObjects(DOCUMENTS_KEY)),
    ...onKey(storage),
  ];
}

/**
 * Everything `work` may do, besides logging. A message that is to wait is hidden for longer, or sent anew.
 *
 * @see https://docs.aws.amazon.com/AmazonS3/latest/API/API_GetObject.html
 */
export function workGrants(storage: Storage, queues: EventsQueues): readonly PolicyStatement[] {
  return [
    ...processGrants(storage),
    allow([...READ_QUEUE, 'sqs:ChangeMessageVisibility', 'sqs:SendMessage'], queues.events.queueArn),
    allow(['sqs:SendMessage'], queues.deadLetters.queueArn),
    allow(['s3:GetObject'], queues.bodies.arnForObjects('*')),
    // Without it a body that is gone looks to S3's caller like one that it may not read.
    allow(['s3:ListBucket'], queues.bodies.bucketArn),
    ...onKey(storage),
  ];
}

/** Everything `consume` may do, besides logging. */
export function consumeGrants(storage: Storage, queues: OutboxQueues): readonly PolicyStatement[] {
  return [
    ...inboxGrants(storage),
    allow([...READ_QUEUE, 'sqs:ChangeMessageVisibility'], queues.outbox.queueArn),
    allow(['sqs:SendMessage'], queues.deadLetters.queueArn),
    ...onKey(storage),
  ];
}

/**
 * Everything `deliver` may do, besides logging. It takes messages of the outbox queue, puts one a target into the
 * deliveries queue, and hides there what it could not deliver. It touches no table.
 */
export function deliverGrants(
  outbox: OutboxQueues,
  queues: DeliveryQueues,
  secret: IssuedSecret,
): readonly PolicyStatement[] {
  return [
    allow(READ_QUEUE, outbox.outbox.queueArn),
    allow([...READ_QUEUE, 'sqs:ChangeMessageVisibility', 'sqs:SendMessage'], queues.deliveries.queueArn),
    allow(['secretsmanager:GetSecretValue'], secret.arn),
  ];
}

/**
 * Everything `dispatch` may do, besides logging. Lambda reads the stream and reports a batch it gave up with the
 * function's role. A batch of messages needs no action of its own: SQS asks for `SendMessage`.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/with-ddb.html
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-api-permissions-reference.html
 */
export function dispatchGrants(storage: Storage, queues: OutboxQueues): readonly PolicyStatement[] {
  return [
    onTable(storage.outboxStreamArn, ['DescribeStream', 'GetRecords', 'GetShardIterator', 'ListStreams']),
    // A row that SQS has goes; one that it has not is put off.
    onTable(storage.outbox.tableArn, ['DeleteItem', 'UpdateItem']),
    allow(['sqs:SendMessage'], queues.outbox.queueArn),
    allow(['sqs:SendMessage'], queues.streamFailures.queueArn),
    ...onKey(storage),
  ];
}

/** Everything `sweep` may do, besides logging. */
export function sweepGrants(storage: Storage, queues: OutboxQueues): readonly PolicyStatement[] {
  return [
    onTable(storage.outbox.tableArn, ['Scan', 'DeleteItem', 'UpdateItem']),
    allow(['sqs:SendMessage'], queues.outbox.queueArn),
    ...onKey(storage),
  ];
}

/**
 * Everything `reconcile` may do, besides logging. It reads rows, and one secret that is its own. Of the DLQ it sees how many
 * messages there are, and receives none, which would hide it from operators.
 */
export const reconcileGrants = (
  storage: Storage,
  apiKeys: IssuedSecret,
  queues: EventsQueues,
): readonly PolicyStatement[] => [
  onTable(storage.inbox.tableArn, ['BatchGetItem']),
  allow(['secretsmanager:GetSecretValue'], apiKeys.arn),
  allow(['sqs:GetQueueAttributes'], queues.deadLetters.queueArn),
  ...onKey(storage),
];

/**
 * What it takes to read a secret of the user's. The CDK's own grant also names the roles in the policy of a customer's key: a
 * secret of another stack would then make each stack need the other.
 */
export const secretGrants = ({ secretArn, secretFullArn, encryptionKey }: ISecret): readonly PolicyStatement[] => [
  // The ARN of a secret that is only named lacks its end, six characters that nobody knows.
  allow(['secretsmanager:GetSecretValue', 'secretsmanager:DescribeSecret'], secretFullArn ?? `${secretArn}-??????`),
  ...(encryptionKey === undefined ? [] : [through('secretsmanager', encryptionKey, ['kms:Decrypt'])]),
];

/** What it takes to apply an event once, with its order and its messages. */
const processGrants = (storage: Storage): readonly PolicyStatement[] => [
  ...inboxGrants(storage),
  onTable(storage.outbox.tableArn, ['PutItem']),
  onTable(storage.sequences.tableArn, ['GetItem', 'UpdateItem']),
];

/** Claim, join (reads), commit and release; and what the author does in the commit. */
const inboxGrants = (storage: Storage): readonly PolicyStatement[] => [
  onTable(storage.inbox.tableArn, ['PutItem', 'UpdateItem', 'GetItem']),
  ...storage.userTables.flatMap(({ table, actions }) => [
    onTable(table.tableArn, actions),
    ...(actions.includes('Query') ? [onTable(`${table.tableArn}/index/*`, ['Query'])] : []),
    ...(table.encryptionKey === undefined || table.encryptionKey.keyArn === storage.key?.keyArn
      ? []
      : [through('dynamodb', table.encryptionKey, KEY_ACTIONS)]),
  ]),
];

/** The use of the customer's key through DynamoDB, if our tables have one. */
export const onKey = ({ key }: Storage): readonly PolicyStatement[] =>
  key === undefined ? [] : [through('dynamodb', key, KEY_ACTIONS)];

/** `kms:ViaService` ends in `.amazonaws.com` in every partition, including China. */
const through = (service: string, key: IKey, actions: readonly string[]): PolicyStatement =>
  allow(actions, key.keyArn, { StringEquals: { 'kms:ViaService': `${service}.${Aws.REGION}.amazonaws.com` } });

const onTable = (arn: string, actions: readonly string[]): PolicyStatement =>
  allow(
    actions.map((action) => `dynamodb:${action}`),
    arn,
  );

export const allow = (
  actions: readonly string[],
  resources: string | readonly string[],
  conditions: Record<string, Record<string, string>> = {},
): PolicyStatement =>
  new PolicyStatement({ effect: Effect.ALLOW, actions: [...actions], resources: [resources].flat(), conditions });
