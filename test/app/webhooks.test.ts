/** Tests your handlers on in-memory tables: `npx vitest run test/app`. See docs/guides/testing.md. */
import { testReceiver, testSchedules } from 'oncehook-local/testing';
import { expect, it } from 'vitest';
import { consumer, sources } from '../../lambda/webhooks.ts';

const createReceiver = () => testReceiver({ sources, consumer, tables: { accounts: { partitionKey: 'accountId' } } });

const invoice = { id: 'in_1', customer: 'cus_1', currency: 'eur', amount_paid: 4900 };
const paid = (id: string, changes = {}) => ({ id, type: 'invoice.paid', data: { object: { ...invoice, ...changes } } });
const creditedOnce = { accountId: 'cus_1', currency: 'eur', balance: 4900, entries: 1, receipts: 1 };

it('credits an invoice once if its event is sent twice', async () => {
  await using receiver = await createReceiver();

  const first = await receiver.send('stripe', paid('evt_1'));
  const second = await receiver.send('stripe', paid('evt_1'));
  // Runs the retries and the consumer.
  await receiver.drain();

  expect([first.outcome, second.outcome]).toEqual(['processed', 'duplicate']);
  expect(receiver.items('accounts')).toEqual([creditedOnce]);
  expect(receiver.messages).toMatchObject([{ payload: { account: 'cus_1', amount: 4900, currency: 'eur' } }]);
});

it('credits each invoice once, despite duplicates, crashes and two events for one invoice', async () => {
  await testSchedules({
    receiver: createReceiver,
    events: [paid('evt_1'), paid('evt_2'), paid('evt_3', { id: 'in_2' })].map((body) => ({ source: 'stripe', body })),
    check({ items, parked, outcomes }) {
      expect(items('accounts')).toEqual([{ ...creditedOnce, balance: 9800, entries: 2, receipts: 2 }]);
      expect(parked).toEqual([]);
      expect(outcomes.flatMap(({ warnings = [] }) => warnings)).toEqual([]);
    },
  });
});

it('parks an invoice in a second currency', async () => {
  await using receiver = await createReceiver();

  await receiver.send('stripe', paid('evt_1'));
  await receiver.send('stripe', paid('evt_2', { id: 'in_2', currency: 'jpy' }));
  await receiver.drain();

  expect(receiver.items('accounts')).toEqual([creditedOnce]);
  expect(receiver.parked).toMatchObject([{ id: 'evt_2', error: { name: 'ConditionFailed' } }]);
});

it.each([
  [{ amount_paid: 0 }, 'processed'],
  [{ amount_paid: -1 }, 'parked'],
  [{ amount_paid: 0.5 }, 'parked'],
  [{ id: null }, 'parked'],
  [{ customer: null }, 'parked'],
  [{ currency: null }, 'parked'],
])('credits nothing for an invoice with %j, which is %s', async (changes, outcome) => {
  await using receiver = await createReceiver();

  expect(await receiver.send('stripe', paid('evt_1', changes))).toMatchObject({ outcome });
  expect(receiver.items('accounts')).toEqual([]);
});
