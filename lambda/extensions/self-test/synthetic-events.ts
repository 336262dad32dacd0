/**
 * Runs synthetic events through a second instance of the function: the deployed code, clients and tables, with the
 * handlers below in place of the user's sources and consumer. That instance has no hooks, reports no metrics, and cannot
 * retry or dead-letter anything.
 */

import { createHmac, randomUUID } from 'node:crypto';
import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { SendMessageCommand } from '@aws-sdk/client-sqs';
import type { SQSRecord } from 'aws-lambda';
import { createDynamoClient } from '../../adapters/dynamodb/client.ts';
import { createSqsClient } from '../../adapters/sqs/client.ts';
import { textAttributes } from '../../adapters/sqs/send-batch.ts';
import { defineSources, type Source, type Sources } from '../../authoring/define-sources.ts';
import { SEQUENCES } from '../../contract.ts';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import type { Handler } from '../../core/handler/handler.ts';
import { inboxKey, sha256Hex } from '../../core/inbox/inbox-key.ts';
import type { BodyStore, ConsumerTelemetry, Invocation, Telemetry } from '../../core/ports.ts';
import { decodeEnvelope } from '../../core/queue/envelope-codec.ts';
import { COPIES, REQUEUES, type Scenario, SELF_TEST_SOURCE, type SelfTestResponse } from '../../core/self-test.ts';
import { seconds } from '../../core/time.ts';
import { memberAt } from '../../core/unknown-value.ts';
import type { WorkParts } from '../../function-parts.ts';
import { inScope } from '../../process/handler/handler-scope.ts';
import { hmac } from '../../providers/hmac.ts';
import type { QueueHost, ReceiveHost } from './host.ts';
import { describeError } from './permissions.ts';

/** Records left by an interrupted self-test expire after this many days. */
const RETENTION_DAYS = 1;

/**
 * An older synthetic message is not processed. The CLI has given up and cleaned up by then, so its record would be left
 * behind.
 */
const MAX_MESSAGE_AGE = seconds(60);

const ignore = (): void => {};
const SILENT: Telemetry & ConsumerTelemetry = {
  eventEnded: ignore,
  messageEnded: ignore,
  deliveryRejected: ignore,
  attemptMeasured: ignore,
  warn: ignore,
};
const NO_QUEUES = { send: async () => ({}) };

const dynamodb = createDynamoClient();
const sqs = createSqsClient();

/** Delivers a synthetic event, signed with a key that exists only during this invocation. */
export async function deliver(
  { config, parts, create }: ReceiveHost,
  { scenario, body }: { readonly scenario: Scenario; readonly body: string },
  invocation: Invocation,
): Promise<Pick<SelfTestResponse, 'outcomes' | 'problems'>> {
  const isInline = scenario === 'duplicates' || scenario === 'conflict';
  const outcomes: string[] = [];
  const problems: string[] = [];
  const secret = randomUUID();
  const receive = create(
    {
      ...config,
      dedupWindowDays: RETENTION_DAYS,
      maxBodyBytes: Buffer.byteLength(body),
      // The deployed sequences table is used as a scratch table in place of a user's table, and not for sequences.
      sequencesTable: 'unused',
      tables: { scratch: config.sequencesTable },
      keyAttributes: { scratch: [SEQUENCES.partitionKey] },
    },
    {
      ...parts,
      ...storageOf(parts, problems),
      sources: sourcesOf(isInline ? 'inline' : 'queued', config.sequencesTable),
      secretsManager: { send: async () => ({ SecretString: JSON.stringify({ [SELF_TEST_SOURCE]: [secret] }) }) },
      sqs: {
        send: (command: never) =>
          !isInline && memberAt(command, 'input', 'QueueUrl') === config.eventsQueueUrl
            ? parts.sqs.send(command)
            : NO_QUEUES.send(),
      },
      telemetry: {
        ...SILENT,
        eventEnded(_event, outcome) {
          outcomes.push(outcome.kind);
          if ('error' in outcome && outcome.error !== undefined) problems.push(outcome.error.message);
          else if (outcome.kind === 'store-down') problems.push(outcome.reason);
        },
        deliveryRejected: (_request, { kind }) => void problems.push(`rejected as ${kind}`),
      },
    },
  );
  const request = {
    version: '2.0',
    requestContext: { http: { method: 'POST' } },
    pathParameters: { source: SELF_TEST_SOURCE },
    headers: { 'x-signature': createHmac('sha256', secret).update(body).digest('hex') },
    body,
  };
  // The duplicates share one invocation, because ten invocations would be throttled in a new account.
  await Promise.all(Array.from({ length: scenario === 'duplicates' ? COPIES : 1 }, () => receive(request, invocation)));
  return { outcomes, problems: [...new Set(problems)] };
}

/** Processes a synthetic message of the events queue or the outbox queue. The CLI reads the result from the inbox. */
export async function processMessage(host: QueueHost, record: SQSRecord, invocation: Invocation): Promise<unknown> {
  if (Date.now() - Number(record.attributes.SentTimestamp) > MAX_MESSAGE_AGE) return undefined;
  const event = { Records: [record] };
  const retention = { dedupWindowDays: RETENTION_DAYS };
  const isolated = { telemetry: SILENT, sqs: NO_QUEUES };
  if (host.name === 'consume') {
    const own = { consumer: { handle: async () => {} }, readPauses: async () => ({ topics: [] }) };
    return host.create({ ...host.config, ...retention }, { ...host.parts, ...isolated, ...own })(event, invocation);
  }

  const { config, parts, create } = host;
  const requeues = Number(record.messageAttributes?.['requeues']?.stringValue ?? 0);
  if (decodeEnvelope(record.body).types[0] === 'requeued' && requeues < REQUEUES) {
    return sqs.send(
      new SendMessageCommand({
        QueueUrl: config.eventsQueueUrl,
        MessageBody: record.body,
        MessageGroupId: SELF_TEST_SOURCE,
        MessageAttributes: textAttributes({ requeues: String(requeues + 1) }),
      }),
    );
  }
  const sources = sourcesOf('queued', config.sequencesTable);
  return create({ ...config, ...retention }, { ...parts, ...storageOf(parts, []), ...isolated, sources })(
    event,
    invocation,
  );
}

/**
 * Wraps the storage for the self-test. It reports S3 errors, which the functions normally only log, and waits for
 * history writes instead of queueing slow ones.
 */
function storageOf({ bodies, history }: WorkParts, problems: string[]): Pick<WorkParts, 'bodies' | 'history'> {
  const reporting = <Objects extends BodyStore>(objects: Objects, bucket: string): Objects => ({
    ...objects,
    put: (...args: Parameters<BodyStore['put']>) =>
      objects.put(...args).catch((error) => {
        problems.push(`s3:PutObject on the ${bucket} bucket failed: ${describeError(error)}`);
        throw error;
      }),
  });
  return {
    bodies: reporting(bodies, 'bodies'),
    history: history && {
      ...history,
      days: RETENTION_DAYS,
      objects: reporting(history.objects, 'history'),
      withTimeout: (work) => work,
    },
  };
}

function sourcesOf(process: Source['process'], TableName: string): Sources {
  const digest: Handler<unknown> = async ({ rawBody }) => ({ value: sha256Hex(rawBody) });
  const emit: Handler<unknown> = async ({ type }, work) => void work.emit(type, {});
  /**
   * Provokes a read conflict by changing the item after reading it. It returns `true` only when rerun, which shows that
   * the conflict was detected.
   */
  const conflict: Handler<unknown> = async ({ source, id }, work) => {
    const Key = { [SEQUENCES.partitionKey]: inboxKey(source, id) };
    const update = { TableName, UpdateExpression: 'ADD writes :one' };
    const values = { ':one': 1 };
    const item = await work.get({ TableName, Key, attributes: [] });
    const encoded = { ...update, Key: encodeItem(Key), ExpressionAttributeValues: encodeItem(values) };
    // The emulator would report this write as a handler's mistake.
    if (item === undefined) await inScope(undefined, () => dynamodb.send(new UpdateItemCommand(encoded)));
    work.write({ Update: { ...update, Key, ExpressionAttributeValues: values } });
    return { value: item !== undefined };
  };
  const on: Record<Scenario, Handler<unknown>> = {
    duplicates: digest,
    conflict,
    dispatched: emit,
    consumed: emit,
    requeued: digest,
    large: digest,
  };
  const provider = {
    ...hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true }),
    limitsResends: true,
  };
  const defined = defineSources({ doctor: { provider, on, process, legacyIds: false } });
  return new Map([...defined.values()].map((source) => [SELF_TEST_SOURCE, { ...source, name: SELF_TEST_SOURCE }]));
}
