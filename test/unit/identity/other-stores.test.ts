/** A second event in handlers that commit outside DynamoDB, where its ID alone keeps it apart from the first. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { days } from '../../../lambda/core/time.ts';
import { defineSources, publish, shopify, svix } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { sectionOf } from '../../support/docs/pages.ts';
import { aForwarder } from '../../support/flows/a-forwarder.ts';
import { aPublisher } from '../../support/flows/a-publisher.ts';
import { startPglite } from '../../support/pglite.ts';

type Receiver = Pick<Awaited<ReturnType<typeof testReceiver>>, 'send' | 'drain'>;

/** Shopify deletes two products in one action, and sends each deletion twice. */
async function deleteTwo(receiver: Receiver, source = 'shop'): Promise<void> {
  const options = { type: 'products/delete', headers: { 'x-shopify-event-id': 'action-1' } };
  for (const id of [1, 2, 1, 2]) await receiver.send(source, { id }, options).then(receiver.drain);
}

/** A source whose SQL handler inserts each product's ID. */
async function aDatabase() {
  const pglite = await startPglite();
  onTestFinished(() => pglite.close());
  await pglite.exec(`${schemaSql()} create table deleted (id int)`);
  const handle = postgres(async () => fromPglite(pglite)).handler<{ id: number }>(async ({ body }, work) => {
    await work.tx.query('insert into deleted values ($1)', [body.id]);
  });
  const on = { '*': handle };
  const receiver = await testReceiver({
    sources: defineSources({ shop: { provider: shopify(), on }, bot: { provider: svix(), on } }),
  });
  onTestFinished(receiver.close);
  return { receiver, rowsOf: async (query: string) => (await pglite.query(query)).rows };
}

it.each([false, true])(
  'the SQL record of an event without a time stays, and is emptied after the window (from 0.24.0: %s)',
  async (isOld) => {
    const { receiver, rowsOf } = await aDatabase();
    await receiver.send('bot', { id: 1, type: 'done' });
    await receiver.send('bot', { id: 2, type: 'done', timestamp: new Date().toISOString() });
    if (isOld) {
      await rowsOf(
        "update oncehook.oncehook_events set expires_at = null where expires_at > now() + interval '1 year'",
      );
      const section = sectionOf('docs/operations/upgrade-notes.md', 'Empty the records of events without a time');
      await rowsOf(/```sql\n(.*?)```/s.exec(section)?.[1] ?? '');
    }

    await receiver.advance(days(15));
    await receiver.send('bot', { id: 3, type: 'done' });

    const query = `select output = '{"messages":[]}' as empty from oncehook.oncehook_events order by 1`;
    expect(await rowsOf(query)).toEqual([{ empty: false }, { empty: true }]);
  },
);

describe('two events with one ID', () => {
  it('are each committed once by a SQL handler', async () => {
    const { receiver, rowsOf } = await aDatabase();

    await deleteTwo(receiver);

    expect(await rowsOf('select id from deleted')).toEqual([{ id: 1 }, { id: 2 }]);
  });

  it('are each published once, with keys of their own', async () => {
    const { receiver } = await aPublisher(publish(['audit']), { provider: shopify() });

    await deleteTwo(receiver);

    expect(receiver.published.map(({ body }) => body)).toEqual(['{"id":1}', '{"id":2}']);
    expect(new Set(receiver.published.map(({ key }) => key)).size).toBe(2);
  });

  it('are each forwarded once, with keys of their own', async () => {
    const { receiver, requests } = await aForwarder(undefined, { provider: shopify() });

    await deleteTwo(receiver);

    expect(requests.map(({ body }) => String(body))).toEqual(['{"id":1}', '{"id":2}']);
    expect(new Set(requests.map(({ headers }) => headers['idempotency-key'])).size).toBe(2);
  });
});
