/** A second event in handlers that commit outside DynamoDB, where its ID alone keeps it apart from the first. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { defineSources, publish, shopify } from '../../../lambda/oncehook.ts';
import { fromPglite, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { aForwarder } from '../../support/flows/a-forwarder.ts';
import { aPublisher } from '../../support/flows/a-publisher.ts';
import { startPglite } from '../../support/pglite.ts';

type Receiver = Pick<Awaited<ReturnType<typeof testReceiver>>, 'send' | 'drain'>;

/** Shopify deletes two products in one action, and sends each deletion twice. */
async function deleteTwo(receiver: Receiver, source = 'shop'): Promise<void> {
  const options = { type: 'products/delete', headers: { 'x-shopify-event-id': 'action-1' } };
  for (const id of [1, 2, 1, 2]) await receiver.send(source, { id }, options).then(receiver.drain);
}

describe('two events with one ID', () => {
  it('are each committed once by a SQL handler', async () => {
    const pglite = await startPglite();
    onTestFinished(() => pglite.close());
    await pglite.exec(`${schemaSql()} create table deleted (id int)`);
    const handle = postgres(async () => fromPglite(pglite)).handler<{ id: number }>(async ({ body }, work) => {
      await work.tx.query('insert into deleted values ($1)', [body.id]);
    });
    await using receiver = await testReceiver({
      sources: defineSources({ shop: { provider: shopify(), on: { '*': handle } } }),
    });

    await deleteTwo(receiver);

    expect((await pglite.query('select id from deleted')).rows).toEqual([{ id: 1 }, { id: 2 }]);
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
