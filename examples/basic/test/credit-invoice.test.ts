import assert from 'node:assert/strict';
import { mock, type TestContext, test } from 'node:test';
import { type TestReceiver, testReceiver, testSchedules } from 'oncehook-local/testing';
import { consumer, sources } from '../lambda/webhooks.ts';

/** A fake mail API. Like a real one, it sends one email for each idempotency key, and for each request without a key. */
const emails = new Map<string | symbol, unknown>();
process.env['MAIL_API_URL'] = 'https://mail.example.com/receipts';
mock.method(globalThis, 'fetch', async (_url: string, { headers, body }: RequestInit) => {
  emails.set(new Headers(headers).get('idempotency-key') ?? Symbol(), JSON.parse(String(body)));
  return new Response();
});

/** Runs what is deployed: the sources and the consumer. */
function createReceiver() {
  emails.clear();
  return testReceiver({ sources, consumer, tables: { accounts: { partitionKey: 'accountId' } } });
}

/** A warning means that a handler has made a mistake, although its event was processed. */
function assertNoWarnings({ outcomes }: Pick<TestReceiver, 'outcomes'>): void {
  assert.equal(outcomes.find(({ warnings }) => warnings)?.warnings, undefined);
}

/** Creates a receiver for one test, which then fails on any warning. */
async function openReceiver(t: TestContext) {
  const receiver = await createReceiver();
  t.after(receiver.close);
  t.after(() => assertNoWarnings(receiver));
  return receiver;
}

const invoice = { id: 'in_1', customer: 'cus_1', currency: 'eur', amount_paid: 4900 };
const paid = (id: string, object: object) => ({ id, type: 'invoice.paid', data: { object } });

test('each invoice is credited once, despite duplicates, crashes, failed calls and two events for one payment', async (t) => {
  t.mock.method(console, 'log', () => {});
  const bodies = [paid('evt_1', invoice), paid('evt_2', invoice), paid('evt_3', { ...invoice, id: 'in_2' })];

  await testSchedules({
    receiver: createReceiver,
    events: bodies.map((body) => ({ source: 'stripe', body })),
    check({ items, parked, outcomes }) {
      assert.deepEqual(items('accounts'), [{ accountId: 'cus_1', balance_eur: 9800 }]);
      assert.equal(emails.size, 2, 'Each invoice gets one receipt.');
      assert.deepEqual(parked, []);
      assertNoWarnings({ outcomes });
    },
  });
});

test('each currency has its own balance', async (t) => {
  const receiver = await openReceiver(t);

  await receiver.send('stripe', paid('evt_1', invoice));
  await receiver.send('stripe', paid('evt_2', { ...invoice, id: 'in_2', currency: 'jpy', amount_paid: 700 }));

  assert.deepEqual(receiver.items('accounts'), [{ accountId: 'cus_1', balance_eur: 4900, balance_jpy: 700 }]);
});

test('the consumer sends and logs a receipt', async (t) => {
  const log = t.mock.method(console, 'log', () => {});
  const receiver = await openReceiver(t);

  await receiver.send('stripe', paid('evt_1', invoice));
  await receiver.drain();

  assert.deepEqual([...emails.values()], [{ account: 'cus_1', amount: 4900, currency: 'eur' }]);
  const lines = log.mock.calls.flatMap((call) => call.arguments);
  assert.deepEqual(lines, ['Receipt for cus_1: 4900 eur']);
});

test('an invoice without an ID is parked', async (t) => {
  const receiver = await openReceiver(t);

  const { outcome } = await receiver.send('stripe', paid('evt_1', { ...invoice, id: undefined }));

  assert.equal(outcome, 'parked');
  assert.deepEqual(receiver.items('accounts'), []);
});

test('a free invoice requests no receipt', async (t) => {
  const receiver = await openReceiver(t);

  const { outcome } = await receiver.send('stripe', paid('evt_1', { ...invoice, amount_paid: 0 }));

  assert.equal(outcome, 'processed');
  assert.deepEqual(receiver.messages, []);
});
