import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { PutSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import {
  DeleteMessageCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SetQueueAttributesCommand,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { DeleteCommand, DynamoDBDocumentClient, PutCommand, ScanCommand } from '@aws-sdk/lib-dynamodb';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { DOCUMENTS_KEY, WINDOWS_KEY } from '../../lambda/contract.ts';
import { inboxKey, OUTBOX_SOURCE } from '../../lambda/core/inbox/inbox-key.ts';
import type { Envelope } from '../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import { epochMs } from '../../lambda/core/time.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { covers } from '../../packages/local/gateway/iam/grants.ts';
import type { Access } from '../../packages/local/stack/specs/function-role.ts';
import { TEST_ENTRY } from '../support/app/paths.ts';
import { API_KEY, type ProviderApiServer, startProviderApi } from '../support/provider-api.ts';
import {
  type DeliveryResponse,
  type SignedDelivery,
  send,
  standardDelivery,
} from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';

const sourcesModule = (apiUrl: string): string => `
  import { countReceipt } from ${JSON.stringify(join(dirname(TEST_ENTRY), 'handlers.ts'))};
  import { defineSources, hours, onceConsumer, RetryLater, standardWebhooks, stripe, tables } from 'oncehook';

  const credit = async (event, work) => {
    work.write({ Update: {
      TableName: tables.accounts,
      Key: { accountId: 'shop_iam' },
      UpdateExpression: 'ADD entries :one',
      ExpressionAttributeValues: { ':one': 1 },
    } });
    work.emit('receipt.requested', { account: 'shop_iam' });
  };

  export const consumer = onceConsumer({
    'receipt.requested': async (message, work) => {
      await countReceipt(message, work);
      if (message.id.includes('good')) work.emit('receipt.counted', {});
    },
    'receipt.counted': async () => {},
  });

  export const sources = defineSources({
    shop: {
      provider: standardWebhooks(),
      on: {
        credited: credit,
        moved: {
          handle: (event, work) => work.step('move', async () => {}),
          order: { resource: (event) => event.body.data.shelf, sequence: (event) => event.body.data.sequence },
        },
        broken: async () => { throw new Error('broken'); },
        later: async () => { throw new RetryLater(3600, 'not yet'); },
      },
    },
    asked: {
      provider: stripe(),
      on: { 'invoice.paid': async () => {} },
      unhandled: 'park',
      reconcileEvery: hours(6),
      reconcileApiUrl: ${JSON.stringify(apiUrl)},
    },
  });
`;

const LONG_AGO = new Date('2020-01-01T00:00:00Z');

let folder: string;
let provider: ProviderApiServer;
let aws: LocalAws;
let runs = 0;
let dynamodb: DynamoDBClient;
let tables: DynamoDBDocumentClient;
let sqs: SQSClient;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  provider = await startProviderApi('stripe', '');
  await writeFile(join(folder, 'webhooks.ts'), sourcesModule(provider.url));
  aws = await startTestAws({
    entry: join(folder, 'webhooks.ts'),
    schedules: false,
    streamRetryMs: 5,
    // Limit concurrent cold starts, which are CPU-bound.
    pool: { maxInstances: 2 },
    // The tests kill workers during an event, possibly twice, and that must not exhaust the event's attempts.
    // A denied history request fails no delivery. `self-test.slow.test.ts` covers those permissions.
    context: { history: 'false', workTimeoutSeconds: '5', maxAttempts: '4', retryAfterSeconds: '1', joinMs: '0' },
  });
  const { endpoints, region, credentials } = aws;
  provider.webhookUrl = aws.webhookUrl('asked');
  await putApiKey();
  dynamodb = new DynamoDBClient({ endpoint: endpoints.dynamodb, region, credentials: { ...credentials } });
  tables = DynamoDBDocumentClient.from(dynamodb);
  sqs = new SQSClient({ endpoint: endpoints.sqs, region, credentials: { ...credentials } });
  // The stack sets the visibility timeout to six times the function timeout. Shorten it to just over the lease of a
  // killed worker. The batch of a killed keeper must return too, because `reconcile` lists the bucket only if the DLQ is empty.
  for (const QueueUrl of [aws.queues['events'], aws.queues['eventsDlq']])
    await sqs.send(new SetQueueAttributesCommand({ QueueUrl, Attributes: { VisibilityTimeout: '7' } }));
  useFaults();
});
afterAll(async () => {
  dynamodb?.destroy();
  sqs?.destroy();
  await aws?.stop();
  await provider?.close();
  await rm(folder, { recursive: true, force: true });
});

beforeEach(async () => {
  // Force cold starts, so that the functions read the secret again.
  await aws.killInstances();
  aws.gateway.iam.forgetAccesses();
});

async function putApiKey(): Promise<void> {
  const { endpoints, region, credentials, apiKeysId: SecretId } = aws;
  const client = new SecretsManagerClient({
    endpoint: endpoints.secretsmanager,
    region,
    credentials: { ...credentials },
  });
  const SecretString = JSON.stringify({ 'reconcile:asked': [API_KEY] });
  await client.send(new PutSecretValueCommand({ SecretId, SecretString }));
  client.destroy();
}

/** Makes sending fail for messages whose ID contains `unsent`, and deletion for rows whose ID contains `unsettled`. */
function useFaults(): void {
  const entriesOf = (input: Readonly<Record<string, unknown>>): readonly unknown[] =>
    Array.isArray(input['Entries']) ? input['Entries'] : [];
  const says = (value: unknown, word: string) => JSON.stringify(value).includes(word);
  aws.gateway.faults.use(({ action, input }) => {
    if (action === 'DeleteItem' && says(input, 'unsettled')) return { kind: 'refuse', code: 'AccessDeniedException' };
    if (action !== 'SendMessageBatch' || !says(input, 'unsent')) return undefined;
    return { kind: 'partial', failed: entriesOf(input).flatMap((entry, n) => (says(entry, 'unsent') ? [n] : [])) };
  });
}

/** Exercises each code path of `receive` once, and returns the responses in delivery order. */
async function useReceive(): Promise<readonly DeliveryResponse[]> {
  runs += 1;
  const shop = (id: string, type: string, data: object = {}, happenedAt?: Date): SignedDelivery =>
    standardDelivery(aws.secrets['shop']?.[0] ?? '', `msg_${runs}_${id}`, type, data, happenedAt);
  const shelf = `shelf_${runs}`;

  const credited = shop('credited', 'credited');
  const deliveries = [
    credited,
    credited,
    // Too large for a message.
    shop('broken', 'broken', { pad: 'x'.repeat(1_000_000) }),
    shop('first', 'moved', { shelf, sequence: 2 }),
    shop('last', 'moved', { shelf, sequence: 1 }),
    shop('old', 'credited', {}, LONG_AGO),
  ];
  const responses: DeliveryResponse[] = [];
  for (const delivery of deliveries) responses.push(await send(aws.apiUrl, 'shop', delivery));
  return responses;
}

/** The IDs of all events sent to `work` that are expected to be applied. */
const given: string[] = [];

/** Gives `work` one message of each kind. */
async function useWork(): Promise<void> {
  runs += 1;
  given.push(`msg_${runs}_credited`, `msg_${runs}_moved`);
  const body = (data: object) => ({ kind: 'inline', bytes: Buffer.from(JSON.stringify({ data })) }) as const;
  const envelope = (name: string, type: string, changes: Partial<Envelope> = {}): Envelope => ({
    source: 'shop',
    eventId: `msg_${runs}_${name}`,
    types: [type],
    receivedAt: epochMs(Date.now()),
    headers: {},
    body: body({}),
    ...changes,
  });
  await fill('events', [
    { body: encodeEnvelope(envelope('credited', 'credited')) },
    { body: encodeEnvelope(envelope('moved', 'moved', { body: body({ shelf: `shelf_${runs}`, sequence: 1 }) })) },
    { body: encodeEnvelope(envelope('later', 'later')) },
    { body: encodeEnvelope(envelope('broken', 'broken')) },
    { body: encodeEnvelope(envelope('old', 'credited', { receivedAt: epochMs(LONG_AGO.getTime()) })) },
    {
      body: encodeEnvelope(
        envelope('gone', 'credited', { body: { kind: 'stored', bucket: aws.buckets['bodies'] ?? '', key: 'gone' } }),
      ),
    },
  ]);
}

/** Gives the keeper a dead letter whose body is gone and one that is settled, and runs its schedule. */
async function useKeep(): Promise<void> {
  runs += 1;
  const eventId = `msg_${runs}_kept`;
  await send(
    aws.apiUrl,
    'shop',
    standardDelivery(aws.secrets['shop']?.[0] ?? '', eventId, 'moved', { shelf: eventId, sequence: 1 }),
  );
  const parked = { reason: 'permanent', lastError: undefined, payloadName: '*' } as const;
  const body = { kind: 'stored', bucket: aws.buckets['bodies'] ?? '', key: 'gone' } as const;
  const envelope = { source: 'shop', eventId, receivedAt: epochMs(Date.now()), headers: {}, body, wait: { parked } };
  await fill('eventsDlq', [{ body: encodeEnvelope({ ...envelope, types: ['moved'] }) }]);
  await aws.fireSchedule('keep');
}

/** Gives `consume` one message of each kind. */
async function useConsume(): Promise<void> {
  runs += 1;
  const message = (name: string, body: string, at = new Date()) => ({
    body,
    attributes: { id: `shop#${name}_${runs}#1`, topic: 'receipt.requested', createdAt: at.toISOString() },
  });
  await fill('outbox', [
    message('good', '{"account":"shop_iam"}'),
    message('broken', 'null'),
    message('old', '{"account":"shop_iam"}', LONG_AGO),
  ]);
}

async function fill(
  queue: string,
  messages: readonly { readonly body: string; readonly attributes?: Readonly<Record<string, string>> }[],
): Promise<void> {
  const { Failed: failed = [] } = await sqs.send(
    new SendMessageBatchCommand({
      QueueUrl: aws.queues[queue],
      Entries: messages.map(({ body, attributes = {} }, n) => ({
        Id: String(n),
        MessageBody: body,
        MessageAttributes: Object.fromEntries(
          Object.entries(attributes).map(([name, value]) => [name, { DataType: 'String', StringValue: value }]),
        ),
      })),
    }),
  );
  expect(failed).toEqual([]);
}

/** The IDs of all outbox messages that the tests wrote directly, excluding those emitted by handlers. */
const owed: string[] = [];

/** Writes an outbox row as a commit (`new`) or a failed send (`retry`) leaves it. */
async function owe(name: string, state: 'new' | 'retry'): Promise<void> {
  runs += 1;
  const id = `shop#${name}_${runs}#0`;
  owed.push(id);
  const at = state === 'new' ? Date.now() : Date.now() - 3_600_000;
  const payload = '{"account":"shop_iam"}';
  const row = { id, topic: 'receipt.requested', payload, createdAtMs: at, dueAtMs: at, state, attempts: 0 };
  await tables.send(new PutCommand({ TableName: aws.tables['outbox'], Item: row }));
}

/** Gives `dispatch` one message of each kind. One fails, so that Lambda uses the role to report a stream failure. */
async function useDispatch(): Promise<void> {
  await owe('sent', 'new');
  await owe('unsent', 'new');
  await owe('unsettled', 'new');
}

/** Gives `sweep` one message of each kind, and makes it sample the inbox. */
async function useSweep(): Promise<void> {
  await owe('unsent', 'retry');
  await owe('swept', 'retry');
  await tables.send(new DeleteCommand({ TableName: aws.tables['inbox'], Key: { id: WINDOWS_KEY } }));
  await aws.fireSchedule('sweep');
}

/** Makes `reconcile` look for an event that has no handler, and which therefore may be in the DLQ. */
async function useReconcile(): Promise<void> {
  provider.events.splice(0, 1, { id: 'evt_1', type: 'unknown', at: epochMs(Date.now() - 2 * 3_600_000) });
  await aws.fireSchedule('reconcile');
}

/**
 * Whether these tests are expected to use a grant. They use no provider that fetches keys
 * (`provider-payloads.slow.test.ts` does), and their handlers only call UpdateItem on the application's table.
 */
const isUsedHere = ({ action, resource }: Access): boolean =>
  !resource.endsWith(`/${DOCUMENTS_KEY}`) &&
  (action === 'dynamodb:UpdateItem' || !resource.includes(`/${aws.tables['accounts']}`));

const outcomes = (responses: readonly DeliveryResponse[]) => responses.map(({ outcome }) => outcome);

const USES: Readonly<Record<string, (() => Promise<unknown>) | undefined>> = {
  receive: useReceive,
  work: useWork,
  dispatch: useDispatch,
  sweep: useSweep,
  consume: useConsume,
  reconcile: useReconcile,
  keep: useKeep,
};

/**
 * Runs a scheduled function again if `isDue`. The other functions are retried by their queue or stream, but no timer
 * runs here. If a busy machine makes the sweep's send time out, it reschedules its rows and never tries to delete one.
 */
async function repeatSchedules(isDue: (functionKey: string) => boolean): Promise<void> {
  for (const key of ['sweep', 'reconcile', 'keep']) if (isDue(key)) await USES[key]?.();
}

async function unusedGrants(): Promise<readonly Access[]> {
  const unused = () => aws.gateway.iam.unusedGrants().filter(isUsedHere);
  await repeatSchedules((key) => unused().some(({ functionKey }) => functionKey === key));
  return unused();
}

describe('the functions on the local emulator', () => {
  it('use every permission in their policies and are never denied access', async () => {
    const [responses] = await Promise.all([
      useReceive(),
      useWork(),
      useDispatch(),
      useSweep(),
      useConsume(),
      useReconcile(),
    ]);

    expect(outcomes(responses)).toEqual(['processed', 'duplicate', 'queued', 'processed', 'superseded', 'expired']);
    await expect.poll(unusedGrants).toEqual([]);
    expect(aws.gateway.iam.denied).toEqual([]);
  });

  it('have their unused permissions reported by the emulator', async () => {
    const [, , , first] = await useReceive();

    expect(first?.outcome).toBe('processed');
    expect(aws.gateway.iam.unusedGrants().map(({ action }) => action)).toEqual(
      expect.arrayContaining(['dynamodb:Scan']),
    );
  });
});

/** Withholds each grant of the given functions in turn. The functions are tested concurrently. */
async function withholdEach(functionKeys: readonly string[]): Promise<void> {
  await Promise.all(
    functionKeys.map(async (functionKey) => {
      // Read the grants from the running stack, so that a new grant is tested automatically.
      const grants = aws.gateway.iam.grants.filter((grant) => grant.functionKey === functionKey && isUsedHere(grant));
      expect(grants.length).toBeGreaterThan(0);
      for (const grant of grants) await withhold(grant);
    }),
  );
}

async function withhold(grant: Access): Promise<void> {
  const { iam } = aws.gateway;
  const { functionKey, action } = grant;
  const isOfLogs = action.startsWith('logs:');
  // Logging and secret permissions need a cold start: an instance caches the result of reading the secret, and stops
  // logging once logging is denied.
  const isRemembered = isOfLogs || action.startsWith('secretsmanager:');
  if (isRemembered) await aws.killInstances(functionKey);
  const refused = () => iam.denied.filter((access) => covers(grant, access));
  expect(refused()).toEqual([]);

  const restore = iam.withhold(grant);
  try {
    const responses = await USES[functionKey]?.();
    const message = `${JSON.stringify(grant)} was withheld, but no call was denied`;
    const eventuallyRefused = async () => {
      await repeatSchedules((key) => key === functionKey && refused().length === 0);
      return refused();
    };
    await expect.poll(eventuallyRefused, { message, interval: 20 }).not.toEqual([]);
    if (functionKey === 'receive' && !isOfLogs) {
      // A denied logging permission is exempt from this check, because Lambda drops the log lines and continues.
      expect(responses, JSON.stringify(grant)).toContainEqual(
        expect.objectContaining({ status: expect.toBeOneOf([500, 503]) }),
      );
    }
  } finally {
    restore();
    if (isRemembered) await aws.killInstances(functionKey);
  }

  const { resource } = refused()[0] ?? grant;
  expect(aws.logs.entries).toContainEqual(
    expect.objectContaining({
      functionKey,
      from: 'platform',
      text: expect.stringContaining(`is not authorized to perform: ${action} on resource: ${resource}`),
    }),
  );
}

describe('withholding one permission at a time', () => {
  it('logs a denial with the function, action and resource, and makes receive respond with 500 or 503', async () => {
    await aws.mappings.pause('consume');

    await withholdEach(['receive', 'work', 'dispatch', 'sweep', 'reconcile']);
  });

  it('loses no outbox message: each is queued, consumed or still in the outbox table', async () => {
    const consumed = new Set(await idsIn('inbox'));
    const kept = new Set([...(await idsIn('outbox')), ...(await queuedIds())]);

    expect(owed.filter((id) => !kept.has(id) && !consumed.has(inboxKey(OUTBOX_SOURCE, id)))).toEqual([]);
  });

  it('logs a denial for the consume function too', async () => {
    aws.mappings.resume('consume');

    await withholdEach(['consume']);
  });

  it('loses no event: each is applied after the permission is restored', async () => {
    const unapplied = async () => {
      const { Items: rows = [] } = await tables.send(
        new ScanCommand({ TableName: aws.tables['inbox'], ConsistentRead: true }),
      );
      const applied = new Set(rows.flatMap(({ status, eventId }) => (status === 'processed' ? [eventId] : [])));
      return given.filter((id) => !applied.has(id));
    };

    await expect.poll(unapplied).toEqual([]);
  });
});

const idsIn = async (table: string): Promise<readonly string[]> =>
  ((await tables.send(new ScanCommand({ TableName: aws.tables[table], ConsistentRead: true }))).Items ?? []).map(
    ({ id }) => String(id),
  );

/** Takes every message out of the outbox queue. */
async function queuedIds(): Promise<readonly string[]> {
  const QueueUrl = aws.queues['outbox'];
  const ids: string[] = [];
  for (;;) {
    const { Messages: messages = [] } = await sqs.send(
      new ReceiveMessageCommand({ QueueUrl, MaxNumberOfMessages: 10, MessageAttributeNames: ['id'] }),
    );
    if (messages.length === 0) return ids;
    for (const { MessageAttributes: attributes, ReceiptHandle } of messages) {
      ids.push(attributes?.['id']?.StringValue ?? '');
      await sqs.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));
    }
  }
}
