import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testReceiver, testSchedules } from 'oncehook-local/testing';
import { sources } from '../lambda/webhooks.ts';

const createReceiver = () => testReceiver({ sources, tables: { accounts: { partitionKey: 'accountId' } } });

const invoice = { id: 'in_1', customer: 'cus_1', currency: 'eur', amount_paid: 4900 };
const paid = (id: string, object: object) => ({ id, type: 'invoice.paid', data: { object } });

test('each invoice is credited once, despite duplicates, crashes and two events for one payment', async () => {
  const bodies = [paid('evt_1', invoice), paid('evt_2', invoice), paid('evt_3', { ...invoice, id: 'in_2' })];

  await testSchedules({
    strictSteps: true,
    receiver: createReceiver,
    events: bodies.map((body) => ({ source: 'stripe', body })),
    check: ({ items }) => assert.deepEqual(items('accounts'), [{ accountId: 'cus_1', currency: 'eur', balance: 9800 }]),
  });
});

test('a payment in a second currency is parked, and leaves the balance unchanged', async (t) => {
  const receiver = await createReceiver();
  t.after(receiver.close);

  await receiver.send('stripe', paid('evt_1', invoice));
  await receiver.send('stripe', paid('evt_2', { ...invoice, id: 'in_2', currency: 'jpy' }));
  await receiver.drain();

  assert.equal(receiver.parked[0]?.id, 'evt_2');
  assert.deepEqual(receiver.items('accounts'), [{ accountId: 'cus_1', currency: 'eur', balance: 4900 }]);
});

test('an invoice without an ID is parked', async (t) => {
  const receiver = await createReceiver();
  t.after(receiver.close);

  const { outcome } = await receiver.send('stripe', paid('evt_1', { ...invoice, id: undefined }));

  assert.equal(outcome, 'parked');
  assert.deepEqual(receiver.items('accounts'), []);
});

test("a free invoice does not set the account's currency", async (t) => {
  const receiver = await createReceiver();
  t.after(receiver.close);

  const { outcome } = await receiver.send('stripe', paid('evt_1', { ...invoice, amount_paid: 0 }));

  assert.equal(outcome, 'processed');
  assert.deepEqual(receiver.items('accounts'), []);
});
