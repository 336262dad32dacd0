import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CloudWatchClient, GetMetricDataCommand } from '@aws-sdk/client-cloudwatch';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import {
  GetQueueAttributesCommand,
  type MessageAttributeValue,
  SendMessageCommand,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { DynamoDBDocumentClient, GetCommand, PutCommand, ScanCommand } from '@aws-sdk/lib-dynamodb';
import { expect, vi } from 'vitest';
import { openDeployment } from '../../cli/aws/deployment.ts';
import { run } from '../../cli/run.ts';
import { loadSources } from '../../cli/terminal/files.ts';
import { createGet, createPost } from '../../lambda/adapters/http/request.ts';
import { readDepth } from '../../lambda/adapters/sqs/queue-depth.ts';
import { systemChance, systemClock } from '../../lambda/adapters/system.ts';
import type { MetricName } from '../../lambda/contract.ts';
import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { hours, plus, seconds } from '../../lambda/core/time.ts';
import { DLQ_NAMES } from '../../lambda/keep/dead-letter.ts';
import { defineSources, github } from '../../lambda/oncehook.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import type { Principal } from '../../packages/local/emulator/principal.ts';
import type { StackSource } from '../../packages/local/stack/synth/stack-source.ts';
import { resourcesOf } from '../../packages/local/stack/template/resource-types.ts';
import type { Template } from '../../packages/local/stack/template/template.ts';
import { callerEnvironment, type LocalCaller } from '../../packages/local/test/fixtures/caller-environment.ts';
import { TEST_ENTRY } from '../support/app/paths.ts';
import { type CliRun, runCli } from '../support/cli/cli-process.ts';
import { parkedIn } from '../support/parked-in-emulator.ts';
import { API_KEY, type ProviderApiServer, startProviderApi } from '../support/provider-api.ts';
import {
  type DeliveryResponse,
  type SignedDelivery,
  send,
  standardDelivery,
} from '../support/providers/official-senders.ts';
import { readShown, type Shown, type TemplateAlarm, valuesIn } from '../support/shown-metrics.ts';
import { startTestAws } from '../support/start-test-aws.ts';
import { createVariantStack } from '../support/variant/variant-stack.ts';
import { type Ledger, startLedger } from './ledger.ts';

const sourcesModule = (ledgerUrl: string): string => `
  export { consumer } from ${JSON.stringify(TEST_ENTRY)};
  import { defineSources, standardWebhooks, tables } from 'oncehook';

  const credit = async (event, work) => {
    work.write({ Update: {
      TableName: tables.accounts,
      Key: { accountId: event.id },
      UpdateExpression: 'ADD entries :one',
      ExpressionAttributeValues: { ':one': 1 },
    } });
    work.emit('receipt.requested', { account: event.id });
  };
  const book = async (event, work) => {
    const { ok, status } = await fetch(${JSON.stringify(ledgerUrl)});
    if (!ok) throw new Error('the ledger answered ' + status);
    await credit(event, work);
  };

  export const sources = defineSources({
    counted: { provider: standardWebhooks(), on: { paid: credit } },
    shop: {
      provider: standardWebhooks(),
      on: {
        paid: credit,
        booked: book,
        moved: {
          handle: async () => {},
          order: { resource: (event) => event.body.data.shelf, sequence: (event) => event.body.data.sequence },
        },
      },
    },
  });
`;

/** Sources for the `reconcile` command, which calls the provider's API. They are not deployed. */
const hubSources = defineSources({ hub: { provider: github(), on: { push: async () => {} } } });

export const POLLING = { timeout: 60_000, interval: 50 };
export const HOUR_MS = 3_600_000;

export let folder: string;
let entry: string;
export let ledger: Ledger;
/** A fake GitHub API, which lists one event that was never delivered. */
export let hub: ProviderApiServer;
export let aws: LocalAws;
let template: Template;
export let shown: Shown;
let sqs: SQSClient;
export let tables: DynamoDBDocumentClient;
/** A principal that has the stack's operator policy. */
export let operator: Principal;
let everybody: DynamoDBClient;

/** Starts the emulator that all other functions in this module use. */
export async function startFixture(): Promise<void> {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  entry = join(folder, 'webhooks.ts');
  ledger = await startLedger();
  hub = await startProviderApi('github', '');
  hub.events.push({ id: 'd-1', type: 'push', at: plus(systemClock.now(), -hours(1)) });
  await writeFile(entry, sourcesModule(ledger.url));
  const context = {
    history: 'false',
    // Long enough for a CLI process to start on a busy machine while a handler is held.
    receiveTimeoutSeconds: '25',
    workTimeoutSeconds: '5',
    maxAttempts: '2',
    retryAfterSeconds: '1',
    joinMs: '300',
  };
  aws = await startTestAws({
    schedules: false,
    streamRetryMs: 5,
    pool: { maxInstances: 4 },
    context,
    stack: (run) => remembering(createVariantStack({ ...run, entry })),
  });
  shown = readShown(template, { region: aws.region, accountId: '000000000000' });
  const { endpoints, region, credentials } = aws;
  sqs = new SQSClient({ endpoint: endpoints.sqs, region, credentials: { ...credentials } });
  everybody = new DynamoDBClient({ endpoint: endpoints.dynamodb, region, credentials: { ...credentials } });
  tables = DynamoDBDocumentClient.from(everybody);
  operator = await aws.asPrincipal({ policy: operatorPolicy() });
}

export async function stopFixture(): Promise<void> {
  sqs?.destroy();
  everybody?.destroy();
  await aws?.stop();
  await ledger?.close();
  await hub?.close();
  await rm(folder, { recursive: true, force: true });
}

/** Wraps a stack so that its template is saved for the tests to read. */
const remembering = (stack: StackSource): StackSource => ({
  ...stack,
  async build() {
    const built = await stack.build();
    template = built.template;
    return built;
  },
});

/** The operator policy, which is the stack's first managed policy. */
export function operatorPolicy(): Readonly<Record<string, unknown>> {
  const [policy] = resourcesOf(template, 'AWS::IAM::ManagedPolicy');
  return aws.managedPolicy(policy?.logicalId ?? '');
}

export const secretOf = (source: string): string => aws.secrets[source]?.[0] ?? '';
export const deliver = (source: string, delivery: SignedDelivery): Promise<DeliveryResponse> =>
  send(aws.apiUrl, source, delivery);
export const ofShop = (id: string, type: string, data: object = {}, happenedAt?: Date): SignedDelivery =>
  standardDelivery(secretOf('shop'), id, type, data, happenedAt);

export type Who = Omit<LocalCaller, 'region'>;

/** Runs the CLI in a child process with the given credentials. */
export function cli(who: Who, args: readonly string[], stdin = ''): Promise<CliRun> {
  return runCli(args, {
    stdin,
    env: {
      ...callerEnvironment({ ...who, region: aws.region }),
      ONCEHOOK_ENTRY: entry,
      ONCEHOOK_OPERATOR: 'ada',
      ONCEHOOK_STATE_FILE: join(folder, 'nothing-runs.json'),
    },
  });
}
export const onStack = (...args: readonly string[]): readonly string[] => [...args, '--stack', aws.stackName];
export const jsonLines = ({ stdout }: Pick<CliRun, 'stdout'>): readonly Readonly<Record<string, unknown>>[] =>
  stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));

/** The fields of the functions' log lines after log entry number `n`. */
export const linesFrom = (n = 0) =>
  aws.logs.entries.flatMap((entry) => (entry.from === 'function' && entry.n > n ? [entry.fields] : []));
export const sumOf = (name: MetricName, source?: string): number =>
  valuesIn(linesFrom(), {
    namespace: aws.metricNamespace,
    name,
    dimensions: source === undefined ? {} : { source },
    unit: undefined,
  }).reduce((sum, { value }) => sum + value, 0);

export async function rowOf(eventId: string): Promise<Readonly<Record<string, unknown>> | undefined> {
  const { Item: row } = await tables.send(
    new GetCommand({ TableName: aws.tables['inbox'], Key: { id: inboxKey('shop', eventId) }, ConsistentRead: true }),
  );
  return row;
}

export const entriesOf = async (accountId: string): Promise<unknown> =>
  (await tables.send(new GetCommand({ TableName: aws.tables['accounts'], Key: { accountId }, ConsistentRead: true })))
    .Item?.['entries'];

export const alarm = (name: string): TemplateAlarm => {
  const found = shown.alarms.find((each) => each.name === name);
  if (found === undefined) throw new Error(`there is no alarm ${name}`);
  return found;
};
export const valuesOf = (each: TemplateAlarm): readonly number[] =>
  valuesIn(linesFrom(), each.metric).map(({ value }) => value);

/** Queries CloudWatch for the current values of an alarm's metric. */
export async function measured({ metric, statistic, periodSeconds }: TemplateAlarm): Promise<readonly number[]> {
  const { endpoints, region, credentials } = aws;
  const client = new CloudWatchClient({ endpoint: endpoints.monitoring, region, credentials: { ...credentials } });
  const now = Date.now();
  const { MetricDataResults: [result] = [] } = await client.send(
    new GetMetricDataCommand({
      StartTime: new Date(now - 1000 * periodSeconds),
      EndTime: new Date(now + 60_000),
      MetricDataQueries: [
        {
          Id: 'asked',
          MetricStat: {
            Metric: {
              Namespace: metric.namespace,
              MetricName: metric.name,
              Dimensions: Object.entries(metric.dimensions).map(([Name, Value]) => ({ Name, Value })),
            },
            Period: periodSeconds,
            Stat: statistic,
          },
        },
      ],
    }),
  );
  client.destroy();
  return result?.Values ?? [];
}

type Attributes = Readonly<Record<string, MessageAttributeValue>>;

const text = (value: string): MessageAttributeValue => ({ DataType: 'String', StringValue: value });

export async function put(queueUrl: string | undefined, body: string, attributes: Attributes = {}): Promise<void> {
  await sqs.send(
    new SendMessageCommand({ QueueUrl: queueUrl, MessageBody: body, MessageAttributes: { ...attributes } }),
  );
  // The keeper moves a dead letter on.
  if (queueUrl?.includes('DeadLetters'))
    await vi.waitFor(async () => expect(await readDepth(sqs, queueUrl)).toBe(0), POLLING);
}

export const owedAttributes = (id: string): Attributes => ({
  id: text(id),
  topic: text('receipt.requested'),
  createdAt: text(new Date().toISOString()),
});

/** Writes an outbox row as a failed send leaves it. */
export async function owe(id: string, changes: Readonly<Record<string, unknown>> = {}): Promise<void> {
  const at = Date.now() - HOUR_MS;
  const row = { id, topic: 'receipt.requested', payload: '{"account":"ada"}', createdAtMs: at, dueAtMs: at };
  await tables.send(
    new PutCommand({ TableName: aws.tables['outbox'], Item: { ...row, state: 'retry', attempts: 0, ...changes } }),
  );
}

/** Takes a snapshot of all state that a command could change: table items, queue lengths and secrets. */
export async function takeSnapshot() {
  const rows = await Promise.all(
    Object.values(aws.tables).map(async (name) => {
      const { Items: items = [] } = await tables.send(new ScanCommand({ TableName: name, ConsistentRead: true }));
      return items.map((item) => JSON.stringify(item)).toSorted();
    }),
  );
  const counts = await Promise.all(
    Object.entries(aws.queues).map(async ([key, url]) => {
      const { Attributes: attributes = {} } = await sqs.send(
        new GetQueueAttributesCommand({ QueueUrl: url, AttributeNames: ['All'] }),
      );
      const count = Object.entries(attributes).reduce(
        (sum, [name, value]) => (name.startsWith('ApproximateNumberOfMessages') ? sum + Number(value) : sum),
        0,
      );
      return [key, count];
    }),
  );
  const parked = await Promise.all(DLQ_NAMES.map((name) => parkedIn(aws).list(name)));
  return { rows, parked, counts: Object.fromEntries(counts), secrets: aws.secrets };
}

/**
 * Waits until all new outbox messages are sent and consumed and, unless `work` is paused, the events queue is empty.
 */
export const waitUntilIdle = (isWorking = true) =>
  vi.waitFor(async () => {
    const { rows, counts } = await takeSnapshot();
    expect(rows.flat().filter((row) => JSON.parse(row).state === 'new')).toEqual([]);
    expect(counts).toMatchObject({ outbox: 0, ...(isWorking ? { events: 0 } : {}) });
  }, POLLING);

/** Runs a CLI command with the given credentials in this process, which is much faster than a child process. */
export async function operate(who: Who, args: readonly string[], stdin = '') {
  for (const [name, value] of Object.entries(callerEnvironment({ ...who, region: aws.region })))
    vi.stubEnv(name, value);
  const said: string[] = [];
  const say = (line: string) => void said.push(line);
  try {
    const code = await run(args, {
      version: '',
      terminal: {
        print: say,
        note: say,
        write: async () => {},
        isInteractive: false,
        readInput: async () => Buffer.from(stdin),
        ask: async () => '',
        askHidden: async () => '',
      },
      clock: systemClock,
      chance: systemChance,
      post: createPost(seconds(30)),
      get: createGet(seconds(30)),
      hasApp: true,
      manual: 'docs',
      createProject: () => {},
      startEmulator: async () => {},
      synthesize: () => Promise.reject(new Error('the test expected no synthesis')),
      writePackage: () => {},
      loadSources: async () => (args.includes('hub') ? hubSources : loadSources(entry)),
      openDryRunner: () => Promise.reject(new Error('the test expected no dry run')),
      readLocalState: () => undefined,
      readFile: async () => Buffer.from(''),
      writeNewFile: async () => {},
      openDeployment,
      operatorName: () => 'ada',
      apiKey: () => API_KEY,
      openResendLog: () => new Set<string>(),
      untilInterrupted: (work) => work(new AbortController().signal),
    });
    return { code, said: said.join('\n') };
  } finally {
    vi.unstubAllEnvs();
  }
}
