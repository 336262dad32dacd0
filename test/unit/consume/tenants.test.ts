import { expect, it } from 'vitest';
import { consumerKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { Permanent } from '../../../lambda/oncehook.ts';
import { aConsumer } from '../../support/flows/a-consumer.ts';

it.each([
  ['shop/acme#1001#1', ['acme']],
  ['repair:fix:shop/acme#1001#1', ['acme']],
  ['plain#shop/acme#1', []],
])('the consumer and its hooks see the tenant of %s as %j', async (id, tenant) => {
  const seen: unknown[] = [];
  const note = (given: object) => seen.push('tenant' in given ? [given.tenant] : []);
  const consumer = await aConsumer(async (message) => void note(message), {
    options: { around: (event, next) => note(event) && next(), onOutcome: note },
  });

  consumer.put({ id });
  await consumer.round();

  expect(seen).toEqual([tenant, tenant, tenant]);
});

it("a consumer's alsoOnce name belongs to the message's tenant", async () => {
  const consumer = await aConsumer(async (_, work) => {
    work.alsoOnce('mail-o7');
    await work.step('mail', async () => {});
  });

  for (const id of ['plain#1#1', 'shop/acme#1#1', 'shop/bolt#1#1', 'market/acme#2#1']) consumer.put({ id });
  await consumer.round();

  expect(consumer.kinds()).toEqual(['processed', 'processed', 'processed', 'duplicate']);
  expect((await consumer.rows()).map(({ id }) => id)).toContain('also:outbox/acme#mail-o7');
});

it("a tenant's longest message ID is not hashed, so that its row names the tenant", async () => {
  const id = `shop/acme#${'x'.repeat(256)}#1`;
  const consumer = await aConsumer(async () => {});

  consumer.put({ id });
  await consumer.round();

  expect(await consumer.rows()).toMatchObject([{ id: `outbox:#${id}`, eventId: id }]);
  expect(consumerKey(id)).toBe(`outbox:#${id}`);
  expect(consumerKey(id.replace('/', '-'))).toMatch(/^outbox:#sha256_/);
});

it('a parked message keeps its attribute tenant', async () => {
  const consumer = await aConsumer(() => Promise.reject(new Permanent('no address')));

  consumer.put({ attributes: { id: 'shop/acme#1#1', topic: 'mail', tenant: 'acme' } });
  await consumer.round();

  expect(consumer.queue.deadLetters).toMatchObject([{ attributes: { tenant: 'acme' } }]);
});
