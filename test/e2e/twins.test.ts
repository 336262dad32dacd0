import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { DynamoDBDocumentClient, GetCommand } from '@aws-sdk/lib-dynamodb';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { closeServer, listenOnLoopback } from '../../packages/local/base/loopback-server.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { readOutcomeLine } from '../../packages/local/functions/outcome-line.ts';
import { TEST_HANDLERS } from '../support/app/paths.ts';
import { send, stripeDelivery, stripeThinDelivery } from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';

/**
 * Handlers for a change that Stripe sends as both a snapshot and a thin event.
 */
const sourcesModule = (port: number) => `
  import Stripe from ${JSON.stringify(fileURLToPath(import.meta.resolve('stripe')))};
  import { DynamoDBClient, PutItemCommand } from ${JSON.stringify(fileURLToPath(import.meta.resolve('@aws-sdk/client-dynamodb')))};
  import { defineSources, Permanent, stripe, tables } from 'oncehook';
  import { credit } from ${JSON.stringify(TEST_HANDLERS)};

  const stripeApi = new Stripe('sk_test_unused', { protocol: 'http', host: '127.0.0.1', port: ${port} });
  const creditPaid = (work, invoice) => credit(work, invoice.customer, invoice.amount_paid);

  const creditInvoice = async (event, work) => {
    work.alsoOnce(event.id);
    creditPaid(work, event.body.data.object);
  };
  const creditNamedInvoice = async (event, work) => {
    const paid = await stripeApi.v2.core.events.retrieve(event.id);
    if (paid.type !== 'v1.invoice.paid') throw new Permanent('not a paid invoice');
    work.alsoOnce(paid.snapshot_event ?? event.id);
    creditPaid(work, await paid.fetchRelatedObject());
  };
  const writeOutside = async () => {
    await new DynamoDBClient().send(new PutItemCommand({ TableName: tables.accounts, Item: { accountId: { S: 'own' } } }));
  };

  export const sources = defineSources({
    ported: { provider: stripe(), on: { 'invoice.paid': writeOutside } },
    stripe: { provider: stripe(), on: { 'invoice.paid': creditInvoice } },
    'stripe-thin': { provider: stripe(), on: { 'v1.invoice.paid': creditNamedInvoice } },
  });
`;

let folder: string;
let stripeApi: Server;
let aws: LocalAws;
let tables: DynamoDBDocumentClient;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  stripeApi = createServer((request, response) => {
    const customer = (request.url ?? '').replace(/^.*_/, '');
    const body = request.url?.startsWith('/v1/')
      ? { id: `in_${customer}`, object: 'invoice', customer, amount_paid: 4900 }
      : {
          id: `evt_thin_${customer}`,
          object: 'v2.core.event',
          type: 'v1.invoice.paid',
          snapshot_event: `evt_${customer}`,
          related_object: { id: `in_${customer}`, type: 'invoice', url: `/v1/invoices/in_${customer}` },
        };
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  });
  const port = await listenOnLoopback(stripeApi, 0);
  await writeFile(join(folder, 'webhooks.ts'), sourcesModule(port));
  aws = await startTestAws({ entry: join(folder, 'webhooks.ts'), schedules: false });
  tables = DynamoDBDocumentClient.from(
    new DynamoDBClient({
      region: aws.region,
      credentials: { ...aws.credentials },
      endpoint: aws.endpoints.dynamodb,
    }),
  );
});
afterAll(async () => {
  tables?.destroy();
  await aws?.stop();
  await closeServer(stripeApi);
  await rm(folder, { recursive: true, force: true });
});

const sendSnapshot = (customer: string) =>
  send(aws.apiUrl, 'stripe', stripeDelivery(aws.secrets['stripe']?.[0] ?? '', `evt_${customer}`, customer, 4900));
const sendThin = (customer: string) =>
  send(
    aws.apiUrl,
    'stripe-thin',
    stripeThinDelivery(aws.secrets['stripe-thin']?.[0] ?? '', `evt_thin_${customer}`, `in_${customer}`),
  );
const itemOf = async (table: string, key: Readonly<Record<string, string>>) =>
  (await tables.send(new GetCommand({ TableName: aws.tables[table], Key: key, ConsistentRead: true }))).Item;
const accountOf = (customer: string) => itemOf('accounts', { accountId: customer });
const statusesOf = async (customer: string) => {
  const rows = [`stripe#evt_${customer}`, `stripe-thin#evt_thin_${customer}`].map((id) => itemOf('inbox', { id }));
  return (await Promise.all(rows)).map((row) => row?.['status']).toSorted();
};

it.each([
  ['its snapshot event is first', 'north', [sendSnapshot, sendThin]],
  ['its thin event is first', 'south', [sendThin, sendSnapshot]],
])(
  'credits a payment once when Stripe sends both a snapshot and a thin event for it, and %s',
  async (_case, customer, [first, second]) => {
    expect(await first?.(customer)).toEqual({ status: 200, outcome: 'processed' });
    expect(await second?.(customer)).toEqual({ status: 200, outcome: 'duplicate' });

    const twin = await aws.logs.waitFor(({ fields }) => String(fields?.['appliedAs']).endsWith(customer));
    expect(readOutcomeLine(twin)).toMatchObject({
      outcome: 'duplicate',
      reason: expect.stringMatching(/^applied as stripe/),
    });
    expect(await accountOf(customer)).toMatchObject({ balance: 4900, entries: 1 });
  },
);

it('credits each of three payments once when their snapshot events, thin events and duplicates arrive concurrently', async () => {
  const customers = Array.from({ length: 3 }, (_, n) => `east${n}`);

  const responses = await Promise.all(
    customers.flatMap((customer) => [sendThin, sendSnapshot, sendThin, sendSnapshot].map((each) => each(customer))),
  );

  expect(responses.filter(({ status }) => status !== 200)).toEqual([]);
  for (const customer of customers) {
    await expect.poll(() => statusesOf(customer)).toEqual(['processed', 'superseded']);
    expect(await accountOf(customer)).toMatchObject({ balance: 4900, entries: 1 });
  }
});

it('prints outside-write only for a handler that writes through its own client', async () => {
  await sendSnapshot('west');

  const sent = await send(aws.apiUrl, 'ported', stripeDelivery(aws.secrets['ported']?.[0] ?? '', 'evt_own', 'own', 1));

  const hints = aws.logs.entries.filter(({ text }) => text.includes('outside-write'));
  expect([sent.outcome, hints]).toMatchObject(['processed', [{ text: expect.stringContaining('ported#evt_own') }]]);
});
