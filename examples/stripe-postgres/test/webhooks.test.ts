import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';
import { PGlite } from '@electric-sql/pglite';
import { drizzle } from 'drizzle-orm/pglite';
import { migrate } from 'drizzle-orm/pglite/migrator';
import { fromDrizzle } from 'oncehook/postgres';
import { testReceiver } from 'oncehook-local/testing';
import { db } from '../lambda/db.ts';
import * as schema from '../lambda/schema.ts';
import { consumer, sources } from '../lambda/webhooks.ts';

// PGlite takes a few seconds to start, so the tests share it and use different IDs.
const orm = drizzle(new PGlite(), { schema });
await migrate(orm, { migrationsFolder: 'drizzle' });
const receiver = await testReceiver({ sources, consumer, postgres: { db, database: fromDrizzle(orm) } });
after(async () => {
  await receiver.close();
  await orm.$client.close();
});

const NOW = Math.floor(Date.now() / 1000);
const event = (type: string, object: object, created = NOW) => ({
  id: `evt_${randomUUID()}`,
  type,
  created,
  data: { object },
});
const sendStatus = (id: string, action: string, status: string, created = NOW) =>
  receiver.send('stripe', event(`customer.subscription.${action}`, { id, customer: 'cus_A', status }, created));
const statusOf = async (id: string) =>
  (await orm.query.subscriptions.findFirst({ where: (row, { eq }) => eq(row.id, id) }))?.status;

test('a payment delivered twice is counted and notified once', async () => {
  const paid = event('invoice.paid', { customer: 'cus_A', currency: 'eur', amount_paid: 4900 });

  await receiver.send('stripe', paid);
  await receiver.send('stripe', paid);
  await receiver.drain();

  assert.deepEqual(await orm.query.revenue.findMany(), [{ customer: 'cus_A', currency: 'eur', total: 4900 }]);
  assert.equal(await orm.$count(schema.notifications), 1);
});

test('an older update does not overwrite a newer one', async () => {
  await sendStatus('sub_1', 'updated', 'past_due');

  const { outcome } = await sendStatus('sub_1', 'updated', 'active', NOW - 60);

  assert.equal(outcome, 'superseded');
  assert.equal(await statusOf('sub_1'), 'past_due');
});

test('within one second, creation comes first and cancellation is final', async () => {
  await sendStatus('sub_2', 'updated', 'active');
  await sendStatus('sub_2', 'created', 'incomplete');
  assert.equal(await statusOf('sub_2'), 'active');

  await sendStatus('sub_2', 'deleted', 'canceled');
  await sendStatus('sub_2', 'updated', 'active');
  assert.equal(await statusOf('sub_2'), 'canceled');
});
