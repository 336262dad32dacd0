/**
 * The names and limits that the functions and the stack must agree on: table attributes, the
 * index, log fields and metrics. The stack in `lib/` and the code in `lambda/` both
 * read them here, so neither can drift from the other. `environment.ts` has the variables.
 */

/** Attribute names of the inbox table. */
export const INBOX = {
  partitionKey: 'id',
  ttlAttribute: 'expiresAt',
  attentionIndex: 'attention',
  attentionAttribute: 'attention',
} as const;

/** Shards of one attention status, so that an outage cannot heat one index partition. */
export const ATTENTION_SHARDS = 8;

/** Key of the outbox table, and what a row has in `state` when the commit writes it. */
export const OUTBOX = { partitionKey: 'id', stateAttribute: 'state', newState: 'new' } as const;

/** Key of the sequences table. */
export const SEQUENCES = { partitionKey: 'resource' } as const;

/** The object of the bodies' bucket that holds certificates and keys of providers; bodies are named by hashes. */
export const DOCUMENTS_KEY = 'documents.json';

/** The path of a source's webhook. */
export const webhookPath = (source: string, under = '/webhooks'): string => `${under}/${source}`;

/**
 * The CloudWatch namespace of a receiver's metrics, which is its own: two stages in one account, or two receivers in one stack,
 * would else be counted as one.
 *
 * @param ownPart what tells the receiver from others of its stack, or nothing.
 */
export const metricNamespace = (stack: string, ownPart: string): string =>
  ['Oncehook', stack, ownPart].filter((part) => part !== '').join('/');

/** The only dimension a metric has. Each metric is also emitted without it, as the total. */
export const SOURCE_DIMENSION = 'source';

/**
 * Every metric there is. Counts are per event, `Rejected` and `NotAcknowledged`, an answer of 5xx, per delivery. `Received` is every event that was verified, once
 * however often it is worked on; the entries of a list that cannot be used are one together. `Ignored` is one of a
 * type that has no handler, of which nothing is kept; `Failed` is every
 * attempt that failed, by itself or because a service did. `BodyMismatch` is a duplicate whose bytes are not those of
 * the event it is a copy of; `Takeovers` is an attempt that took up a claim which had ended without a word;
 * `CommitConflicts` is a commit that was sent again because of another transaction. `Missing` is what a provider sent and a run
 * of `reconcile` did not find. What ends in `Ms` is a time.
 */
export const METRICS = {
  received: 'Received',
  processed: 'Processed',
  duplicates: 'Duplicates',
  inProgress: 'InProgress',
  superseded: 'Superseded',
  expired: 'Expired',
  ignored: 'Ignored',
  queued: 'Queued',
  failed: 'Failed',
  parked: 'Parked',
  rejected: 'Rejected',
  notAcknowledged: 'NotAcknowledged',
  bodyMismatch: 'BodyMismatch',
  takeovers: 'Takeovers',
  commitConflicts: 'CommitConflicts',
  handlerMs: 'HandlerMs',
  commitMs: 'CommitMs',
  consumed: 'Consumed',
  consumerDuplicates: 'ConsumerDuplicates',
  delivered: 'Delivered',
  deliveryFailed: 'DeliveryFailed',
  outboxDispatched: 'OutboxDispatched',
  outboxStuck: 'OutboxStuck',
  outboxLagMs: 'OutboxLagMs',
  outboxOldestMs: 'OutboxOldestMs',
  missing: 'Missing',
} as const;

export type MetricName = (typeof METRICS)[keyof typeof METRICS];

/**
 * Metrics that have no value by source, only the total: nobody asks whose they are, and CloudWatch bills each source's
 * series by the month.
 */
export const TOTALS_ONLY: ReadonlySet<MetricName> = new Set([
  METRICS.notAcknowledged,
  METRICS.handlerMs,
  METRICS.commitMs,
  METRICS.outboxDispatched,
  METRICS.outboxStuck,
  METRICS.outboxLagMs,
  METRICS.outboxOldestMs,
]);

/** Fields of the one log line per outcome; the Logs Insights queries name them too. */
export const LOG_FIELDS = {
  message: 'message',
  outcome: 'outcome',
  source: 'source',
  eventId: 'eventId',
  eventType: 'eventType',
  attempt: 'attempt',
  durationMs: 'durationMs',
  reason: 'reason',
  /** Events that a line stands for, where a delivery of many is queued as a whole. */
  count: 'count',
  /** Place of the secret that the signature matched, 0 for the current one: who still signs with the old one? */
  secretIndex: 'secretIndex',
} as const;

/** The `message` of an outcome line. */
export const OUTCOME_MESSAGE = 'event outcome';

/**
 * Longest message in bytes, attributes and all; a batch of messages is held to the same. Queues that are older than August 2025
 * had a quarter of it.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-messages.html
 */
export const MAX_MESSAGE_BYTES = 1024 * 1024;

/** Most messages of one batch. */
export const MAX_BATCH_MESSAGES = 10;

/** Response header that repeats the outcome. */
export const OUTCOME_HEADER = 'x-oncehook-outcome';

/**
 * What `oncehook --stack` asks of AWS, by what it asks it of; the stack's operator policy grants this and nothing more.
 * An SQS batch needs the action of a single message.
 */
export const OPERATOR_ACTIONS = {
  stack: ['cloudformation:DescribeStacks'],
  inbox: [
    'dynamodb:GetItem',
    'dynamodb:BatchGetItem',
    'dynamodb:Scan',
    'dynamodb:UpdateItem',
    'dynamodb:DescribeTable',
    'dynamodb:DescribeTimeToLive',
    'dynamodb:DescribeContinuousBackups',
  ],
  attentionIndex: ['dynamodb:Query'],
  outbox: [
    'dynamodb:GetItem',
    'dynamodb:Scan',
    'dynamodb:UpdateItem',
    'dynamodb:DescribeTable',
    'dynamodb:DescribeContinuousBackups',
  ],
  sequences: ['dynamodb:DescribeTable', 'dynamodb:DescribeContinuousBackups'],
  /** The events, outbox and deliveries queues, to which dead letters go back. */
  queues: ['sqs:SendMessage'],
  /** Whether an event without a row may wait there. */
  eventsQueue: ['sqs:GetQueueAttributes'],
  /** Their DLQs. */
  deadLetters: ['sqs:ReceiveMessage', 'sqs:ChangeMessageVisibility', 'sqs:DeleteMessage', 'sqs:GetQueueAttributes'],
  bodies: ['s3:GetObject'],
  /** Of the bucket itself: without it a body that is gone looks like one that may not be read. */
  bodiesBucket: ['s3:ListBucket'],
  /** The signing secrets, and the API keys of providers. */
  secrets: ['secretsmanager:DescribeSecret', 'secretsmanager:GetSecretValue', 'secretsmanager:PutSecretValue'],
  workFunction: ['lambda:GetFunctionConfiguration'],
  /** These have no resource: who may ask them at all may ask them of the whole account. */
  account: ['cloudwatch:DescribeAlarms', 'cloudwatch:GetMetricData', 'lambda:ListEventSourceMappings'],
} as const;
