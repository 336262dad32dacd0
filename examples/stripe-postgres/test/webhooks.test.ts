import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, mock, test } from 'node:test';
import { PGlite } from '@electric-sql/pglite';
import { drizzle } from 'drizzle-orm/pglite';
import { migrate } from 'drizzle-orm/pglite/migrator';
import { fromDrizzle } from 'oncehook/postgres';
import { testReceiver, testSchedules } from 'oncehook-local/testing';
import { db } from '../lambda/db.ts';
import * as schema from '../lambda/schema.ts';
import { consumer, sources } from '../lambda/webhooks.ts';

// PGlite takes a few seconds to start, so the tests share it.
const orm = drizzle(new PGlite(), { schema });
await migrate(orm, { migrationsFolder: 'drizzle' });
after(() => orm.$client.close());

async function receiver() {
  await orm.$client.exec('truncate revenue, subscriptions, notifications; drop schema oncehook cascade');
  return testReceiver({ sources, consumer, postgres: { db, database: fromDrizzle(orm) } });
}

/** A fake Stripe API with one subscription. */
const subscription = { id: 'sub_1', customer: 'cus_A', status: 'incomplete' };
mock.method(globalThis, 'fetch', async () => Response.json(subscription));

const event = (type: string, object: object) => ({
  source: 'stripe',
  body: { id: `evt_${randomUUID()}`, type, created: 1_800_000_000, data: { object } },
});
const change = (status: string) => ({
  ...event('customer.subscription.updated', { ...subscription, status }),
  occur: () => Object.assign(subscription, { status }),
});
const invoice = { id: 'in_1', customer: 'cus_A', currency: 'eur', amount_paid: 4900 };
const paid = (changes: object = {}) => event('invoice.paid', { ...invoice, ...changes });

test('a payment is counted and notified once, even if Stripe sends two events for it', async () => {
  await testSchedules({
    receiver,
    events: [paid(), paid()],
    async check() {
      assert.deepEqual(await orm.query.revenue.findMany(), [{ customer: 'cus_A', currency: 'eur', total: 4900 }]);
      assert.equal(await orm.$count(schema.notifications), 1);
    },
  });
});

test('each currency has its own total', async (t) => {
  const hooks = await receiver();
  t.after(hooks.close);

  await hooks.send('stripe', paid().body);
  await hooks.send('stripe', paid({ id: 'in_2' }).body);
  await hooks.send('stripe', paid({ id: 'in_3', currency: 'jpy', amount_paid: 700 }).body);

  assert.deepEqual(await orm.query.revenue.findMany({ orderBy: schema.revenue.currency }), [
    { customer: 'cus_A', currency: 'eur', total: 9800 },
    { customer: 'cus_A', currency: 'jpy', total: 700 },
  ]);
});

test('an invoice without an ID is parked, and a free one notifies nobody', async (t) => {
  const hooks = await receiver();
  t.after(hooks.close);

  const withoutId = await hooks.send('stripe', paid({ id: undefined }).body);
  const free = await hooks.send('stripe', paid({ amount_paid: 0 }).body);

  assert.deepEqual([withoutId.outcome, free.outcome], ['parked', 'processed']);
  assert.deepEqual(hooks.messages, []);
});

test('a subscription keeps its latest status, whatever order its events arrive in', async () => {
  await testSchedules({
    receiver,
    events: [change('past_due'), change('active')],
    check: async () => assert.equal((await orm.query.subscriptions.findFirst())?.status, 'active'),
  });
});
