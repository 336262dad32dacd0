/** The `--data` folder of a real emulator process. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DynamoDB, paginateScan } from '@aws-sdk/client-dynamodb';
import { SQS } from '@aws-sdk/client-sqs';
import { unmarshall } from '@aws-sdk/util-dynamodb';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { LocalState } from '../../packages/local/emulator/state-file.ts';
import { runCli } from '../support/cli/cli-process.ts';
import { send, standardDelivery } from '../support/providers/official-senders.ts';
import { aWorkplace, endOf, pressCtrlC, type Runner, VARIANT } from '../support/runner.ts';
import { startGate } from './gate.ts';
import { startLedger } from './ledger.ts';

/** An event adds 1 to `events` and its message adds 1 to `messages`, each after calling the URL that it names. */
const SOURCES = `
  import { defineSources, onceConsumer, Permanent, standardWebhooks, tables } from 'oncehook';

  async function count(work, accountId, name, url, Failure = Error) {
    if (url !== undefined && !(await fetch(url)).ok) throw new Failure('the API is down');
    const add = { UpdateExpression: 'ADD ' + name + ' :one', ExpressionAttributeValues: { ':one': 1 } };
    work.write({ Update: { TableName: tables.accounts, Key: { accountId }, ...add } });
  }

  const credit = async ({ id, body: { data } }, work) => {
    await count(work, id, 'events', data.handlerCalls, data.isPermanent ? Permanent : Error);
    work.emit('receipt', { id, url: data.consumerCalls });
  };

  export const sources = defineSources({
    inline: { provider: standardWebhooks(), on: { credit } },
    queued: { provider: standardWebhooks(), process: 'queued', on: { credit } },
  });

  export const consumer = onceConsumer(({ payload }, work) => count(work, payload.id, 'messages', payload.url));
`;

const SETTINGS = ['history=true', 'retryAfterSeconds=1', 'maxAttempts=20', 'workTimeoutSeconds=20'];

/** A kill leaves leases of up to 30 seconds, and the consumer's first two backoffs total up to 90. */
const RECOVERY_MS = 200_000;

function aShop() {
  const { folder, stateFile, startRunner, readState } = aWorkplace();
  const [data, entry] = [join(folder, 'data'), join(folder, 'webhooks.ts')];
  writeFileSync(entry, SOURCES);
  const context = [`variant:entry=${entry}`, ...SETTINGS].flatMap((setting) => ['-c', setting]);
  const launch = (args: readonly string[] = [], environment = {}, maxFileBytes?: number): Runner =>
    startRunner(
      ['--port', '0', '--no-console', '--data', data, ...context, ...args],
      environment,
      VARIANT,
      maxFileBytes,
    );

  return {
    folder,
    data,
    launch,
    readState,
    async start(args: readonly string[] = [], maxFileBytes?: number): Promise<Runner> {
      const runner = launch(args, {}, maxFileBytes);
      await runner.until('Press Ctrl-C to stop.');
      return runner;
    },
    async deliver(source: string, id: string, data: object = {}): Promise<number> {
      const { apiUrl, secrets } = readState();
      return (await send(apiUrl, source, standardDelivery(secrets[source]?.[0] ?? '', id, 'credit', data))).status;
    },
    cli: (line: string) => runCli(line.split(' '), { env: { ONCEHOOK_STATE_FILE: stateFile, ONCEHOOK_ENTRY: entry } }),
    async accounts(): Promise<Record<string, unknown>> {
      const state = readState();
      const { Items = [] } = await new DynamoDB(accessTo('dynamodb', state)).scan({
        TableName: state.tables['accounts'],
      });
      return Object.fromEntries(
        Items.map((item) => unmarshall(item)).map(({ accountId, ...rest }) => [accountId, rest]),
      );
    },
  };
}

const accessTo = (service: 'dynamodb' | 'sqs', { endpoints, region, credentials }: LocalState) => ({
  endpoint: endpoints[service],
  region,
  credentials: { ...credentials },
  maxAttempts: 1,
});

const onceEach = (ids: readonly string[]) => Object.fromEntries(ids.map((id) => [id, { events: 1, messages: 1 }]));

it('applies each acknowledged event and message once after a kill', { timeout: 2 * RECOVERY_MS }, async () => {
  const [api, gate] = await Promise.all([startLedger(), startGate()]);
  onTestFinished(async () => void (await Promise.all([api.close(), gate.close()])));
  const shop = aShop();
  const killed = await shop.start();
  api.status = 503;
  const large = randomBytes(400_000).toString('base64');
  const deliveries = [
    ['inline', 'finished', {}],
    ['inline', 'event-waits', { handlerCalls: api.url }],
    ['queued', 'queued-event-waits', { handlerCalls: api.url }],
    ['inline', 'message-waits', { consumerCalls: api.url }],
    ['inline', 'parked', { handlerCalls: api.url, isPermanent: true, large }],
    ['inline', 'message-runs', { consumerCalls: gate.url }],
    ['queued', 'event-runs', { handlerCalls: gate.url }],
    ['queued', 'just-acknowledged', { handlerCalls: api.url }],
  ] as const;
  for (const [source, id, data] of deliveries) {
    if (id === 'just-acknowledged') await Promise.all([gate.arrival(2), killed.until('consume  failed')]);
    expect(await shop.deliver(source, id, data)).toBeOneOf([200, 202]);
  }

  killed.child.kill('SIGKILL');
  await endOf(killed);
  api.status = 200;
  gate.open();
  const restarted = await shop.start();

  const ids = deliveries.map(([, id]) => id);
  await expect.poll(shop.accounts, { timeout: RECOVERY_MS }).toEqual(onceEach(ids.filter((id) => id !== 'parked')));
  expect((await shop.cli('dlq list')).stdout).toContain('inline parked');
  expect((await shop.cli('events show inline parked --body')).stdout.includes(large)).toBe(true);
  expect(await shop.cli('dlq redrive --all --yes')).toMatchObject({ code: 0 });
  await expect.poll(shop.accounts).toEqual(onceEach(ids));
  pressCtrlC(restarted);
  expect(await endOf(restarted)).toBe(0);
});

it('keeps a waiting event when it is stopped, and does not report it as discarded', async () => {
  const api = await startLedger();
  onTestFinished(api.close);
  const shop = aShop();
  const stopped = await shop.start();
  api.status = 503;
  await shop.deliver('inline', 'event-waits', { handlerCalls: api.url });

  pressCtrlC(stopped);
  await endOf(stopped);
  api.status = 200;
  await shop.start();

  expect(stopped.printed()).not.toContain('discarded');
  await expect.poll(shop.accounts).toEqual(onceEach(['event-waits']));
});

it('warns about the messages that a change of outboxFifo leaves in the old queue', async () => {
  const shop = aShop();
  const stopped = await shop.start();
  const QueueUrl = shop.readState().queues['outbox'] ?? '';
  await new SQS(accessTo('sqs', shop.readState())).sendMessage({ QueueUrl, MessageBody: 'waiting', DelaySeconds: 900 });
  pressCtrlC(stopped);
  await endOf(stopped);

  const changed = await shop.start(['-c', 'outboxFifo=true']);

  expect(changed.printed()).toContain(`messages remain in ${basename(QueueUrl)}, which this stack does not have.`);
});

it("does not give one stage's waiting event to another stage in the same folder", async () => {
  const shop = aShop();
  // With a construct ID, as in a new project, a queue's name does not start with its stack's name.
  const named = ['-c', 'variant:id=Oncehook'];
  const first = await shop.start(named);
  const queue = basename(shop.readState().queues['events'] ?? '');
  expect(await shop.cli('pause --reason test --no-wait')).toMatchObject({ code: 0 });
  await shop.deliver('queued', 'waiting');
  pressCtrlC(first);
  await endOf(first);

  const other = await shop.start([...named, '-c', 'stage=prod']);
  expect(other.printed()).toContain(`messages remain in ${queue}, which this stack does not have.`);
  pressCtrlC(other);
  await endOf(other);
  await shop.start(named);

  await expect.poll(shop.accounts).toEqual(onceEach(['waiting']));
});

it('refuses a second emulator, and the first keeps working', async () => {
  const shop = aShop();
  await shop.start();

  const second = shop.launch([], { ONCEHOOK_STATE_FILE: join(shop.folder, 'second.json') });

  expect(await endOf(second)).toBe(1);
  await expect.poll(second.printed).toContain(`oncehook: another emulator is using ${shop.data}. Stop it, or choose`);
  await shop.deliver('queued', 'afterward');
  await expect.poll(shop.accounts).toEqual(onceEach(['afterward']));
});

describe('when the disk refuses a write', () => {
  /** More than any bundle needs. */
  const MAX_FILE_BYTES = 16 * 2 ** 20;
  /** With three of these in each transaction, the limit falls inside a transaction, after a whole item. */
  const filler = 'a'.repeat(380_000);

  /** Writes until a request fails, and returns how many were acknowledged. */
  async function fill(write: (n: number) => Promise<unknown>): Promise<number> {
    for (let n = 0; n < 200; n += 1) if ((await write(n).catch(() => 'failed')) === 'failed') return n;
    throw new Error('the limit was not reached');
  }

  it('exits, and keeps each acknowledged transaction and no part of another', async () => {
    const shop = aShop();
    const full = await shop.start([], MAX_FILE_BYTES);
    const TableName = shop.readState().tables['accounts'];
    const open = () => new DynamoDB(accessTo('dynamodb', shop.readState()));
    const put = (id: string) => ({ Put: { TableName, Item: { accountId: { S: id }, filler: { S: filler } } } });

    const saved = await fill((n) => open().transactWriteItems({ TransactItems: [`${n}a`, `${n}b`, `${n}c`].map(put) }));

    expect(await endOf(full)).toBe(1);
    await expect.poll(full.printed).toContain(`oncehook: cannot write ${join(shop.data, 'dynamodb.jsonl')}: EFBIG`);
    await shop.start();
    let count = 0;
    for await (const { Count = 0 } of paginateScan({ client: open() }, { TableName, Select: 'COUNT' })) count += Count;
    expect(count).toBe(3 * saved);
  });

  it('exits, and keeps each acknowledged message', async () => {
    const shop = aShop();
    const full = await shop.start([], MAX_FILE_BYTES);
    const open = () => new SQS(accessTo('sqs', shop.readState()));
    const queue = () => ({ QueueUrl: shop.readState().queues['events'] });

    const saved = await fill(() => open().sendMessage({ ...queue(), MessageBody: filler, DelaySeconds: 900 }));

    expect(await endOf(full)).toBe(1);
    await expect.poll(full.printed).toContain(`oncehook: cannot write ${join(shop.data, 'fauxqs.db')}: `);
    await shop.start();
    const { Attributes } = await open().getQueueAttributes({ ...queue(), AttributeNames: ['All'] });
    expect(Attributes).toMatchObject({ ApproximateNumberOfMessagesDelayed: String(saved) });
  });
});
