import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testReceiver } from 'oncehook-local/testing';
import { sources } from '../lambda/webhooks.ts';

test('an invoice delivered twice is credited once', async (t) => {
  const receiver = await testReceiver({ sources, tables: { accounts: { partitionKey: 'accountId' } } });
  t.after(receiver.close);
  const event = { id: 'evt_1', type: 'invoice.paid', data: { object: { customer: 'cus_1', amount_paid: 4900 } } };

  const first = await receiver.send('stripe', event);
  const second = await receiver.send('stripe', event);

  assert.deepEqual([first.outcome, second.outcome], ['processed', 'duplicate']);
  assert.deepEqual(receiver.items('accounts'), [{ accountId: 'cus_1', balance: 4900 }]);
});
