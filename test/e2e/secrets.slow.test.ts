import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DynamoDBClient, paginateScan } from '@aws-sdk/client-dynamodb';
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createSecretsManagerStore } from '../../cli/aws/secrets-manager.ts';
import { addSecret, dropSecret } from '../../cli/secret/change-secrets.ts';
import { standardWebhooks } from '../../lambda/providers/standard-webhooks.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { generateSecret } from '../../packages/local/services/secrets/generate-secret.ts';
import { send, standardDelivery } from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';

const SOURCES = `
  import { defineSources, standardWebhooks } from 'oncehook';
  export const sources = defineSources({ shop: { provider: standardWebhooks(), on: { 'order.paid': async () => {} } } });
`;
const FLOOD = 1000;
const DELIVERIES = 100;
/** More instances would only compete for the CPU on a small machine. */
const INSTANCES = 2;
/** An instance may read the secret this many times in a burst, and then once per second. */
const READS_AT_ONCE = 5;
/**
 * How early a new secret must be added, before the provider starts signing with it, while invalid signatures arrive
 * continuously.
 */
const AHEAD_MS = 1000;

let folder: string;
let aws: LocalAws;
let dynamodb: DynamoDBClient;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  const entry = join(folder, 'webhooks.ts');
  await writeFile(entry, SOURCES);
  aws = await startTestAws({ entry, schedules: false, pool: { maxInstances: INSTANCES } });
  dynamodb = new DynamoDBClient({
    endpoint: aws.endpoints.dynamodb,
    region: aws.region,
    credentials: { ...aws.credentials },
  });
});
afterAll(async () => {
  dynamodb?.destroy();
  await aws?.stop();
  await rm(folder, { recursive: true, force: true });
});

/** The start time of the test. Each test gets new instances, with no cached secret and a full read budget. */
let begunAtMs = 0;
beforeEach(async () => {
  begunAtMs = Date.now();
  await aws.killInstances('receive');
  aws.gateway.calls.take();
});

/** Returns the number of secret reads per instance, and all other AWS calls, since the test began. */
function calls() {
  const all = aws.gateway.calls.take();
  const isRead = ({ service, action }: (typeof all)[number]) =>
    service === 'secretsmanager' && action === 'GetSecretValue';
  const reads = Map.groupBy(all.filter(isRead), ({ instanceId }) => instanceId);
  return {
    others: all.filter((call) => !isRead(call)).map(({ service, action }) => `${service} ${action}`),
    reads: [...reads.values()].map(({ length }) => length),
  };
}

const mostReads = (): number => READS_AT_ONCE + Math.floor((Date.now() - begunAtMs) / 1000);

/** Calls `ask` repeatedly in `lanes` concurrent loops while `goesOn` returns true. */
async function inLanes(lanes: number, goesOn: () => boolean, ask: () => Promise<void>): Promise<void> {
  const lane = async (): Promise<void> => {
    while (goesOn()) await ask();
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

/** Sends forged deliveries until `most` are sent or `over` returns true, and counts the responses. */
async function flood(lanes: number, most: number, over: () => boolean = () => false): Promise<Map<string, number>> {
  // The delivery is well-formed and recent, but signed with the wrong secret.
  const { body, headers } = standardDelivery(anotherSecret(), 'msg_forged', 'order.paid', { amount: 1 });
  const agent = new Agent({ keepAlive: true, maxSockets: lanes });
  const responses = new Map<string, number>();
  let begun = 0;
  await inLanes(
    lanes,
    () => begun < most && !over(),
    async () => {
      begun += 1;
      const response = await post(`${aws.apiUrl}/webhooks/shop`, agent, headers, body);
      responses.set(response, (responses.get(response) ?? 0) + 1);
    },
  );
  agent.destroy();
  return responses;
}

/** Posts with `node:http`, which uses half the CPU time of `fetch`. */
const post = (url: string, agent: Agent, headers: Readonly<Record<string, string>>, body: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const outgoing = request(url, { method: 'POST', agent, headers: { ...headers } }, (response) => {
      response.resume();
      response.on('end', () => resolve(`${response.statusCode} ${response.headers['x-oncehook-outcome']}`));
    });
    outgoing.on('error', reject);
    outgoing.end(body);
  });

const currentSecret = (): string => aws.secrets['shop']?.[0] ?? '';
const anotherSecret = (): string =>
  generateSecret({ name: 'shop', provider: 'standard-webhooks', secret: standardWebhooks().scheme.secret, types: [] });

const tally = (values: readonly string[]): Readonly<Record<string, number>> =>
  Object.fromEntries([...Map.groupBy(values, String)].map(([value, those]) => [value, those.length]));

it('1,000 invalid signatures cause only rate-limited secret reads and three DynamoDB calls per cold start', async () => {
  const responses = await flood(16, FLOOD);

  const most = mostReads();
  const { others, reads } = calls();
  expect([...responses]).toEqual([['401 unauthenticated', FLOOD]]);
  expect(others.every((call) => /^dynamodb (Get|Update)Item$/.test(call))).toBe(true);
  expect(others.length).toBeLessThanOrEqual(3 * INSTANCES);
  expect(reads.length).toBeGreaterThan(0);
  expect(reads.length).toBeLessThanOrEqual(INSTANCES);
  expect(Math.max(...reads)).toBeLessThanOrEqual(most);
});

describe('rotating a secret during 100 deliveries', () => {
  async function addOne(): Promise<string> {
    const { endpoints, region, credentials, signingSecretId = '' } = aws;
    const client = new SecretsManagerClient({ endpoint: endpoints.secretsmanager, region, credentials });
    const store = createSecretsManagerStore(client, signingSecretId, true);
    if ((aws.secrets['shop'] ?? []).length > 1) await dropSecret(store, 'shop', undefined);
    const secret = anotherSecret();
    await addSecret(store, 'shop', secret);
    client.destroy();
    return secret;
  }

  /** Returns the responses to distinct events that are delivered before, during and after the rotation. */
  async function rotate(name: string, aheadMs: number): Promise<readonly string[]> {
    const responses: string[] = [];
    let begun = 0;
    const deliver = async (secret: string): Promise<void> => {
      begun += 1;
      const delivery = standardDelivery(secret, `${name}-${begun}`, 'order.paid', { amount: 1 });
      const { status, outcome } = await send(aws.apiUrl, 'shop', delivery);
      responses.push(`${status} ${outcome}`);
    };
    const before = currentSecret();
    await inLanes(
      4,
      () => begun < DELIVERIES / 2,
      () => deliver(before),
    );

    const added = await addOne();
    const switchesAtMs = Date.now() + aheadMs;
    while (Date.now() < switchesAtMs) await deliver(before);

    const most = begun + DELIVERIES / 2;
    await inLanes(
      4,
      () => begun < most,
      () => deliver(added),
    );
    return responses;
  }

  async function processedEvents(name: string): Promise<number> {
    let count = 0;
    const pages = paginateScan(
      { client: dynamodb },
      {
        TableName: aws.tables['inbox'],
        ConsistentRead: true,
        Select: 'COUNT',
        FilterExpression: 'begins_with(id, :name) AND #status = :processed',
        ExpressionAttributeNames: { '#status': 'status' },
        ExpressionAttributeValues: { ':name': { S: `shop#${name}-` }, ':processed': { S: 'processed' } },
      },
    );
    for await (const { Count: onPage = 0 } of pages) count += onPage;
    return count;
  }

  it('fails no delivery when the provider switches immediately after the secret is added', async () => {
    const responses = await rotate('alone', 0);

    expect(tally(responses)).toEqual({ '200 processed': DELIVERIES });
    expect(await processedEvents('alone')).toBe(DELIVERIES);
    // Each instance reads the secret at its cold start, and on the first delivery signed with the new secret.
    expect(Math.max(...calls().reads)).toBeLessThanOrEqual(2);
  });

  it('fails no delivery during a flood of invalid signatures if the secret is added one second in advance', async () => {
    const callsBefore = aws.gateway.calls.total;
    let over = false;
    const flooding = flood(4, Number.POSITIVE_INFINITY, () => over);
    let responses: readonly string[];
    try {
      // Wait until the instances have used up their burst and are limited to one secret read per second.
      await expect.poll(() => aws.gateway.calls.total - callsBefore).toBeGreaterThanOrEqual(INSTANCES * READS_AT_ONCE);
      responses = await rotate('flooded', AHEAD_MS);
    } finally {
      over = true;
      await flooding;
    }

    const most = mostReads();
    expect(tally(responses)).toEqual({ '200 processed': responses.length });
    expect(responses.length).toBeGreaterThanOrEqual(DELIVERIES);
    expect(await processedEvents('flooded')).toBe(responses.length);
    expect([...(await flooding).keys()]).toEqual(['401 unauthenticated']);
    expect(Math.max(...calls().reads)).toBeLessThanOrEqual(most);
  });
});
