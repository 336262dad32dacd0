/**
 * Runs a Stripe template on the emulator against a mock of Stripe's API. Each of 50 subscriptions changes ten times in
 * one second. Events are duplicated and shuffled, responses are delayed, and functions are killed. A second source runs
 * the same rule without `serialize`, until one of its subscriptions is wrong.
 */
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { DynamoDBClient, paginateScan } from '@aws-sdk/client-dynamodb';
import { unmarshall } from '@aws-sdk/util-dynamodb';
import Stripe from 'stripe';
import { expect } from 'vitest';
import { startCommand } from '../../../support/packages/start-command.ts';
import { runSql } from '../../../support/postgres/fixture.ts';
import { startServers, urlOf } from '../../../support/postgres/servers.ts';
import { seededRandom } from '../../../support/simulated-time.ts';

const SUBSCRIPTIONS = 50;
const CHANGES = 10;
/** How many subscriptions the second source gets before each check. */
const CONTROL_GROUP = 6;
const SENDERS = 8;
const KILLS = 6;
const STATUSES = [
  'incomplete',
  'trialing',
  'active',
  'past_due',
  'active',
  'paused',
  'active',
  'past_due',
  'active',
  'unpaid',
];

/** The template's entry module, with its API calls redirected to the mock. */
const entryFor = (port: number): string => `
import { sources as template } from './lambda/webhooks.ts';
const { fetch } = globalThis;
globalThis.fetch = async (url, init) => {
  const response = await fetch('http://127.0.0.1:${port}' + new URL(url).pathname, init);
  const killMs = response.headers.get('kill-after-ms');
  if (killMs !== null) setTimeout(() => process.kill(process.pid, 'SIGKILL'), Number(killMs));
  return response;
};
const stripe = template.get('stripe');
const rules = new Map([...stripe.rules].map(([type, { serialize, ...rule }]) => [type, rule]));
export const sources = new Map([...template, ['unlocked', { ...stripe, name: 'unlocked', rules }]]);
`;

/** Returns how many subscriptions differ from the mock at the end, by source, and how many functions were killed. */
export async function mirrorSubscriptions(project: string, env: NodeJS.ProcessEnv, usesSql: boolean) {
  await using cleanup = new AsyncDisposableStack();
  const random = seededRandom(1);
  const versions = new Map<string, number>();
  const subscription = (id: string, version = versions.get(id) ?? 0) => ({
    id,
    customer: 'cus_1',
    status: STATUSES[version],
    metadata: { account_id: id },
    items: { data: [] },
  });

  let [fetches, kills] = [0, 0];
  const api = createServer((request, response) => {
    if (request.url === '/v1/invoices') return void response.end(JSON.stringify({ data: [], has_more: false }));
    const body = JSON.stringify(subscription(request.url?.split('/').at(-1) ?? ''));
    if (++fetches % 15 === 0 && kills < KILLS) response.setHeader('kill-after-ms', 4 * kills++);
    setTimeout(() => response.end(body), random() * (random() < 0.15 ? 600 : 20));
  }).listen(0, '127.0.0.1');
  cleanup.defer(() => api.close().closeAllConnections());
  await once(api, 'listening');

  const [appFile, entryFile] = [join(project, 'bin/app.ts'), join(project, 'mirror.js')];
  const app = readFileSync(appFile, 'utf8');
  cleanup.defer(() => writeFileSync(appFile, app));
  cleanup.defer(() => rmSync(entryFile));
  writeFileSync(entryFile, entryFor((api.address() as AddressInfo).port));
  const settings = "'mirror.js', workTimeoutSeconds: 10, retryAfterSeconds: 2";
  writeFileSync(appFile, app.replace("'lambda/webhooks.ts'", settings).replace(/history: .*/, ''));

  const database = usesSql ? cleanup.adopt(await startServers(), (servers) => servers.close()) : undefined;
  const DATABASE_URL = database && urlOf(database.port);
  writeFileSync(
    join(project, 'mirror-secrets.json'),
    JSON.stringify({ stripeKey: 'sk_test_mock', databaseUrl: DATABASE_URL }),
  );
  const start = 'npm start -- --port 0 --no-console --secrets mirror-secrets.json';
  cleanup.use(await startCommand(start, 'Oncehook is ready', { cwd: project, env: { ...env, DATABASE_URL } }));
  const { webhooksUrl, secrets, endpoints, region, credentials, tables } = JSON.parse(
    readFileSync(join(project, '.oncehook/local.json'), 'utf8'),
  );

  const created = Math.floor(Date.now() / 1000);
  const deliveriesOf = (source: string, first: number, count: number) =>
    Array.from({ length: count * CHANGES * 2 }, (_, n) => {
      const [index, version] = [first + (n % count), Math.floor(n / count) % CHANGES];
      // Two subscriptions change at a time, and each delivery is late by up to four changes.
      return {
        source,
        id: `sub_${source}_${index}`,
        version,
        at: Math.floor(index / 2) * CHANGES + version + 4 * random(),
      };
    }).sort((a, b) => a.at - b.at);
  let refusals = 0;
  async function send(deliveries: ReturnType<typeof deliveriesOf>): Promise<void> {
    for (let next = deliveries.shift(); next !== undefined; next = deliveries.shift()) {
      const { source, id, version } = next;
      versions.set(id, Math.max(version, versions.get(id) ?? 0));
      const data = { object: subscription(id, version) };
      const payload = JSON.stringify({
        id: `evt_${id}_${version}`,
        type: 'customer.subscription.updated',
        created,
        data,
      });
      const headers = {
        'stripe-signature': Stripe.webhooks.generateTestHeaderString({ payload, secret: secrets[source][0] }),
      };
      const response = await fetch(`${webhooksUrl}/${source}`, { method: 'POST', body: payload, headers });
      const text = await response.text();
      if (response.ok) continue;
      expect(++refusals, text).toBeLessThan(200);
      deliveries.push(next);
    }
  }

  const client = new DynamoDBClient({ endpoint: endpoints.dynamodb, region, credentials });
  async function scan(TableName: string): Promise<Record<string, unknown>[]> {
    const items = [];
    for await (const { Items = [] } of paginateScan({ client }, { TableName })) items.push(...Items);
    return items.map((item) => unmarshall(item));
  }
  const processed = async () => (await scan(tables.inbox)).filter(({ status }) => status === 'processed').length;

  /** Changes these subscriptions, and returns how many of the source's are wrong once every event is processed. */
  async function change(source: string, first: number, count: number): Promise<number> {
    const deliveries = deliveriesOf(source, first, count);
    await Promise.all(Array.from({ length: SENDERS }, () => send(deliveries)));
    expect(fetches).toBeGreaterThan(0);
    await expect.poll(processed, { timeout: 300_000, interval: 1000 }).toBe(versions.size * CHANGES);
    const rows = await (database === undefined ? scan(tables.billing) : runSql(database, 'table ledger.subscriptions'));
    const stored = new Map(rows.map(({ id, sk, status }) => [sk ?? id, status]));
    return [...versions.keys()].filter((id) => id.includes(source) && stored.get(id) !== subscription(id).status)
      .length;
  }

  const wrong = await change('stripe', 0, SUBSCRIPTIONS);
  let wrongWithoutSerialize = 0;
  for (let first = 0; first < SUBSCRIPTIONS && wrongWithoutSerialize === 0; first += CONTROL_GROUP)
    wrongWithoutSerialize = await change('unlocked', first, CONTROL_GROUP);
  return { wrong, wrongWithoutSerialize, kills };
}
