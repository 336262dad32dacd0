import { readFileSync, statSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GetCommand, UpdateCommand } from '@aws-sdk/lib-dynamodb';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { Notice } from '../../packages/local/emulator/follow-changes.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { TEST_ENTRY } from '../support/app/paths.ts';
import {
  githubDelivery,
  type SignedDelivery,
  send,
  standardDelivery,
  stripeDelivery,
} from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';
import { type Clients, createClients } from '../tools/chaos/clients.ts';
import { drain } from '../tools/chaos/drain.ts';
import { type Gate, startGate } from './gate.ts';

const EVENTS = 5;
const DELIVERIES_PER_EVENT = 8;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const secretOf = (aws: LocalAws, source: string): string => aws.secrets[source]?.[0] ?? '';

describe('the test application on the local emulator', () => {
  let aws: LocalAws;
  let clients: Clients;
  let stateFile: string;

  beforeAll(async () => {
    stateFile = join(folder, 'local.json');
    // A duplicate of a running event is delayed by up to the work timeout, so keep the timeout short.
    const context = { workTimeoutSeconds: '10', history: 'false' };
    aws = await startTestAws({ stateFile, console: true, context });
    clients = createClients(aws);
  });

  afterAll(async () => {
    clients?.destroy();
    await aws?.stop();
  });

  it('writes a state file that only its owner can read', () => {
    const state = JSON.parse(readFileSync(stateFile, 'utf8'));

    expect(state).toEqual({
      v: 1,
      loadWith: expect.objectContaining({ environment: {} }),
      sourceSnapshots: [expect.any(String), expect.any(String), expect.any(String)],
      apiUrl: aws.apiUrl,
      consoleUrl: aws.consoleUrl,
      webhooksUrl: `${aws.apiUrl}/webhooks`,
      entry: TEST_ENTRY,
      region: 'us-east-1',
      credentials: aws.credentials,
      endpoints: aws.endpoints,
      stackName: 'Oncehook-dev',
      tables: {
        inbox: expect.any(String),
        outbox: expect.any(String),
        sequences: expect.any(String),
        accounts: expect.any(String),
      },
      queues: {
        events: expect.any(String),
        eventsDlq: expect.any(String),
        outbox: expect.any(String),
        outboxDlq: expect.any(String),
      },
      buckets: { bodies: expect.any(String), parked: expect.any(String) },
      secrets: { stripe: [expect.any(String)], github: [expect.any(String)], bazaar: [expect.any(String)] },
      signingSecretId: expect.any(String),
      metricNamespace: 'Oncehook/Oncehook-dev',
      pid: process.pid,
    });
    expect(statSync(stateFile).mode & 0o777).toBe(0o600);
  });

  const accountOf = async (accountId: string) =>
    (await clients.dynamodb.send(new GetCommand({ TableName: aws.tables['accounts'], Key: { accountId } }))).Item;

  /** Waits until the queues and the outbox are empty. */
  const drained = async () =>
    expect(await drain(aws, clients, { limitMs: 100_000, signal: new AbortController().signal })).toBe(true);

  it.each([
    {
      source: 'stripe',
      account: 'cus_e2e',
      isQueued: false,
      deliver: (secret: string, id: string) => stripeDelivery(secret, id, 'cus_e2e', 5),
    },
    {
      source: 'github',
      account: 'repo:octo/e2e',
      isQueued: true,
      deliver: (secret: string, id: string) => githubDelivery(secret, id, 'octo/e2e', 5),
    },
    {
      source: 'bazaar',
      account: 'shop_e2e',
      isQueued: false,
      deliver: (secret: string, id: string) =>
        standardDelivery(secret, id, 'slip.credited', { slip: id, account: 'shop_e2e', amount: 5 }),
    },
  ])('applies each $source event once when duplicates arrive concurrently', async (sent) => {
    const { source, account, isQueued, deliver } = sent;
    const deliveries: SignedDelivery[] = [];
    for (let n = 0; n < EVENTS; n += 1) deliveries.push(await deliver(secretOf(aws, source), `${source}-${n}`));
    const sendUntilTaken = async (delivery: SignedDelivery): Promise<string | undefined> => {
      let response = await send(aws.apiUrl, source, delivery);
      // A slow machine responds to some of the concurrent deliveries with 503. Retry them, as a provider would.
      while (response.status === 503) response = await send(aws.apiUrl, source, delivery);
      return response.outcome;
    };

    const outcomes = await Promise.all(
      deliveries.map((delivery) =>
        Promise.all(Array.from({ length: DELIVERIES_PER_EVENT }, () => sendUntilTaken(delivery))),
      ),
    );

    for (const ofOneEvent of outcomes) {
      const first = ofOneEvent.filter((outcome) => outcome !== 'queued' && outcome !== 'duplicate');
      expect(first.length).toBeLessThanOrEqual(isQueued ? 0 : 1);
      expect(first.filter((outcome) => outcome !== 'processed')).toEqual([]);
    }
    // Each commit emitted one message, and the consumer counted each message once.
    const applied = { balance: 5 * EVENTS, entries: EVENTS, receipts: EVENTS };
    await drained();
    expect(await accountOf(account)).toMatchObject(applied);
    const late = await Promise.all(deliveries.map(sendUntilTaken));
    expect(late).toEqual(late.map(() => (isQueued ? 'queued' : 'duplicate')));
    await drained();
    expect(await accountOf(account)).toMatchObject(applied);
  });

  it('makes two AWS calls for a new event, one for a duplicate and three more on a cold start', async () => {
    const delivery = (id: string) => stripeDelivery(secretOf(aws, 'stripe'), id, 'cus_calls', 1);
    // A release's first instance also records the keys of `on`.
    await send(aws.apiUrl, 'stripe', delivery('evt_calls_0'));
    await aws.killInstances('receive');
    const calls = async (id: string) => {
      aws.gateway.calls.take();
      const { outcome } = await send(aws.apiUrl, 'stripe', delivery(id));
      const calls = aws.gateway.calls.take().filter(({ functionKey }) => functionKey === 'receive');
      return { outcome, calls: calls.map(({ service, action }) => `${service} ${action}`) };
    };

    const cold = await calls('evt_calls_1');
    const warm = await calls('evt_calls_2');
    const duplicate = await calls('evt_calls_2');

    const forNew = ['dynamodb PutItem', 'dynamodb TransactWriteItems'];
    const atStart = cold.calls.slice(0, 3).toSorted();
    expect(atStart).toEqual(['dynamodb GetItem', 'dynamodb UpdateItem', 'secretsmanager GetSecretValue']);
    expect(cold).toMatchObject({ outcome: 'processed', calls: { length: 5 } });
    expect(cold.calls.slice(3)).toEqual(forNew);
    expect(warm).toEqual({ outcome: 'processed', calls: forNew });
    expect(duplicate).toEqual({ outcome: 'duplicate', calls: ['dynamodb PutItem'] });
  });

  it('logs the outcome of a delivery', async () => {
    await send(aws.apiUrl, 'stripe', stripeDelivery(secretOf(aws, 'stripe'), 'evt_logged', 'cus_logged', 1));

    const entry = await aws.logs.waitFor(({ fields }) => fields?.['eventId'] === 'evt_logged' && 'outcome' in fields);

    expect(entry.fields).toMatchObject({ outcome: 'processed', source: 'stripe', eventType: 'invoice.paid' });
  });

  it('shows deliveries and table contents on the console page, but no secrets', async () => {
    await send(aws.apiUrl, 'stripe', stripeDelivery(secretOf(aws, 'stripe'), 'evt_<b>', 'cus_console', 7));
    await aws.logs.waitFor(({ fields }) => fields?.['eventId'] === 'evt_<b>' && 'outcome' in fields);

    const page = await fetch(aws.consoleUrl ?? '');
    const response = await fetch(`${aws.consoleUrl}state.json`);
    const text = await response.text();

    expect(await page.text()).toContain('<title>Oncehook');
    expect(page.headers.get('content-security-policy')).toContain("default-src 'none'; script-src 'self'");
    const state = JSON.parse(text);
    expect(state.sources).toContainEqual({
      name: 'stripe',
      types: ['invoice.paid'],
      url: `${aws.apiUrl}/webhooks/stripe`,
    });
    expect(state.deliveries).toContainEqual(
      expect.objectContaining({ outcome: 'processed', source: 'stripe', eventId: 'evt_<b>' }),
    );
    expect(state.counts.duplicate).toBeGreaterThan(0);
    expect(state.tables.map(({ key }: { key: string }) => key)).toEqual(['accounts', 'outbox', 'inbox', 'sequences']);
    const [accounts] = state.tables;
    // The consumer may or may not have counted the receipt by then.
    expect(accounts.rows).toContainEqual(['cus_console', '7', '1', expect.stringMatching(/^1?$/)]);
    for (const secret of Object.values(aws.secrets).flat()) expect(text).not.toContain(secret);
  });

  it('responds with 404 to console requests that lack the secret path', async () => {
    const { origin } = new URL(aws.consoleUrl ?? '');

    const statuses = await Promise.all(
      ['/', '/state.json', '/x/state.json'].map(async (path) => (await fetch(`${origin}${path}`)).status),
    );

    expect(statuses).toEqual([404, 404, 404]);
  });
});

/** A handler that waits at `gate`, and a second source if `more` is set. */
const sourcesModule = (gate: string, more: boolean) => `
  import { defineSources, standardWebhooks } from 'oncehook';

  const waitAtGate = async (event) => {
    await fetch(${JSON.stringify(gate)});
    return { waited: event.id };
  };

  export const sources = defineSources({
    slow: { provider: standardWebhooks(), on: { 'thing.done': waitAtGate } },
    ${more ? "another: { provider: standardWebhooks(), on: { 'thing.done': async () => ({}) } }," : ''}
  });
`;

describe('a custom sources module on the local emulator', () => {
  let aws: LocalAws;
  let gate: Gate;
  let entry: string;
  let onNotice: (notice: Notice) => void = () => {};

  beforeAll(async () => {
    gate = await startGate();
    entry = join(folder, 'webhooks.ts');
    await writeFile(entry, sourcesModule(gate.url, false));
    aws = await startTestAws({
      entry,
      watch: true,
      onNotice: (notice) => onNotice(notice),
    });
  });

  afterAll(async () => {
    await aws?.stop();
    await gate?.close();
  });

  const nextNotice = (text: string) =>
    new Promise<Notice>((resolve) => {
      onNotice = (notice) => {
        if (notice.text.includes(text)) resolve(notice);
      };
    });

  /** Expires the lease on an event. */
  async function endLease(source: string, eventId: string): Promise<void> {
    const clients = createClients(aws);
    await clients.dynamodb.send(
      new UpdateCommand({
        TableName: aws.tables['inbox'],
        Key: { id: inboxKey(source, eventId) },
        UpdateExpression: 'SET leaseUntilMs = :past',
        ExpressionAttributeValues: { ':past': 1 },
      }),
    );
    clients.destroy();
  }

  it('applies a redelivered event after its instance was killed in the handler', async () => {
    const delivery = standardDelivery(secretOf(aws, 'slow'), 'msg_killed', 'thing.done', {});
    const first = send(aws.apiUrl, 'slow', delivery);
    await gate.arrival();

    const killed = await aws.killInstances('receive');
    gate.open();
    const responses = [await first];
    await endLease('slow', 'msg_killed');
    responses.push(await send(aws.apiUrl, 'slow', delivery), await send(aws.apiUrl, 'slow', delivery));

    expect(killed).toBe(1);
    expect(responses).toEqual([
      { status: 500, outcome: undefined },
      { status: 200, outcome: 'processed' },
      { status: 200, outcome: 'duplicate' },
    ]);
    expect(gate.arrivals()).toBe(2);
  });

  it('keeps serving the last working code when an edit fails to build, and loads the next edit that builds', async () => {
    const failed = nextNotice('does not build');
    await writeFile(entry, 'export const sources = ;');
    const failure = await failed;
    const meanwhile = await send(
      aws.apiUrl,
      'slow',
      standardDelivery(secretOf(aws, 'slow'), 'msg_old', 'thing.done', {}),
    );

    const changed = nextNotice('stack updated');
    await writeFile(entry, sourcesModule(gate.url, true));
    const { text } = await changed;
    const added = await send(
      aws.apiUrl,
      'another',
      standardDelivery(secretOf(aws, 'another'), 'msg_new', 'thing.done', {}),
    );

    expect(failure).toMatchObject({ kind: 'failure', text: expect.stringMatching(/webhooks\.ts:1:24: /) });
    expect(meanwhile.outcome).toBe('processed');
    expect(added.outcome).toBe('processed');
    expect(text).toBe(`stack updated; new: ${aws.apiUrl}/webhooks/another`);
  });
});
