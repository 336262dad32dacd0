import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testReceiver, testSchedules } from 'oncehook-local/testing';
import { sources } from '../lambda/webhooks.ts';

const paid = (id: string, amount: number) => ({
  source: 'stripe',
  body: { id, type: 'invoice.paid', data: { object: { customer: 'cus_1', amount_paid: amount } } },
});

test('each invoice is credited once, in any order and despite duplicates and crashes', async () => {
  await testSchedules({
    strictSteps: true,
    receiver: () => testReceiver({ sources, tables: { accounts: { partitionKey: 'accountId' } } }),
    events: [paid('evt_1', 4900), paid('evt_2', 100)],
    check: (receiver) => assert.deepEqual(receiver.items('accounts'), [{ accountId: 'cus_1', balance: 5000 }]),
  });
});
