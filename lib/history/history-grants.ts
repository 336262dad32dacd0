import type { ITable } from 'aws-cdk-lib/aws-dynamodb';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { IBucket } from 'aws-cdk-lib/aws-s3';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { HISTORY, INBOX } from '../../lambda/contract.ts';
import { allow } from '../resources/grants.ts';

export const HISTORY_INDEXES: readonly string[] = [HISTORY.timeIndex, HISTORY.bodyIndex, ...HISTORY.tagIndexes];

export interface HistoryResources {
  readonly table: ITable;
  readonly inbox: ITable;
  readonly bucket: IBucket;
  readonly queue: IQueue;
  readonly bodies: IBucket;
  readonly deadLetters: IQueue;
  readonly parked: IBucket;
}

type Grantee = 'receive' | 'work' | 'reconcile' | 'operator' | 'payloads';

/** The permissions that event history adds. Each grantee can already use the tables' KMS key. */
export function historyGrants({
  table,
  inbox,
  bucket,
  queue,
  bodies,
  deadLetters,
  parked,
}: HistoryResources): Record<Grantee, readonly PolicyStatement[]> {
  const query = (indexes: readonly string[]): PolicyStatement =>
    new PolicyStatement({
      actions: ['dynamodb:Query'],
      resources: indexes.map((name) => `${table.tableArn}/index/${name}`),
    });
  // Bodies are named `<source>/<hash>`. The pattern excludes the provider keys that verify signatures.
  const onBodies = (...actions: string[]): PolicyStatement => allow(actions, bodies.arnForObjects('*/*'));
  const record = ['dynamodb:GetItem', 'dynamodb:BatchGetItem', 'dynamodb:PutItem', 'dynamodb:UpdateItem'];
  return {
    receive: [
      allow(record, table.tableArn),
      allow(['s3:PutObject'], bucket.arnForObjects('*')),
      allow(['sqs:SendMessage'], queue.queueArn),
    ],
    work: [
      allow([...record, 'dynamodb:DeleteItem'], table.tableArn),
      query([HISTORY.timeIndex, HISTORY.bodyIndex]),
      // The cleanup reviews unfinished messages and discards. This index contains only keys.
      allow(['dynamodb:Query'], `${inbox.tableArn}/index/${INBOX.attentionIndex}`),
      allow(['s3:GetObject', 's3:PutObject', 's3:DeleteObject'], bucket.arnForObjects('*')),
      onBodies('s3:PutObject'),
      // The cleanup parks the events that only history has. Without `s3:ListBucket`, S3 would also report a missing body
      // as access denied. The keys are hashes.
      allow(['s3:ListBucket'], [parked.bucketArn, bucket.bucketArn]),
      allow(
        [
          'sqs:SendMessage',
          'sqs:ReceiveMessage',
          'sqs:DeleteMessage',
          'sqs:GetQueueAttributes',
          'sqs:ChangeMessageVisibility',
        ],
        queue.queueArn,
      ),
    ],
    reconcile: [withoutPayloads(table, ['dynamodb:GetItem', 'dynamodb:BatchGetItem'])],
    operator: [
      // `DescribeTable` names no attributes, so it meets the conditions. A statement of its own would repeat the ARN.
      withoutPayloads(table, [
        'dynamodb:GetItem',
        'dynamodb:BatchGetItem',
        'dynamodb:UpdateItem',
        'dynamodb:DescribeTable',
      ]),
      // A wildcard is safe, because the indexes contain only keys. Listing all seven indexes would use a quarter of a
      // managed policy's size limit.
      query(['*']),
    ],
    payloads: [
      allow(['dynamodb:GetItem', 'dynamodb:BatchGetItem', 'dynamodb:UpdateItem'], table.tableArn),
      allow(['s3:GetObject', 's3:DeleteObject'], bucket.arnForObjects('*')),
      // Without `s3:ListBucket`, S3 reports a missing object as access denied.
      allow(['s3:ListBucket'], [bucket.bucketArn, bodies.bucketArn]),
      // For `events park`. Operators can read dead letters, so parking an event reveals its payload.
      allow(['sqs:SendMessage'], deadLetters.queueArn),
      // Commands wait for queued writes before they select events. The operator policy has no room for this.
      allow(['sqs:GetQueueAttributes'], queue.queueArn),
      onBodies('s3:PutObject', 's3:GetObject', 's3:DeleteObject'),
    ],
  };
}

/**
 * Denies requests that name or return a payload. With `UpdateItem`, this only prevents accidents, because IAM does not
 * see the attribute that `SET revision = payload` reads.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/specifying-conditions.html
 */
const withoutPayloads = (table: ITable, actions: string[]): PolicyStatement =>
  new PolicyStatement({
    actions,
    resources: [table.tableArn],
    conditions: {
      'ForAllValues:StringEquals': {
        'dynamodb:Attributes': [
          HISTORY.partitionKey,
          HISTORY.ttlAttribute,
          HISTORY.indexSortKey,
          ...HISTORY_INDEXES,
          ...HISTORY.metadataAttributes,
        ],
      },
      StringEqualsIfExists: { 'dynamodb:Select': 'SPECIFIC_ATTRIBUTES', 'dynamodb:ReturnValues': 'NONE' },
    },
  });
