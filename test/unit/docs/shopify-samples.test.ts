/** Runs the manual's samples for Shopify. */
import { expect, it } from 'vitest';
import { epochMs, toIso } from '../../../lambda/core/time.ts';
import { defineSources, type EventRule, hours, type Sources, shopify } from '../../../lambda/oncehook.ts';
import { samples } from '../../../lambda/providers/samples/shopify.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { blocksOf, sectionOf } from '../../support/docs/pages.ts';
import { runSample } from '../../support/docs/run-sample.ts';

const SECOND = Math.floor(Date.now() / 1000) * 1000;

function sampleOf(type: string, id = 'e1') {
  const now = epochMs(SECOND);
  return Object(samples.types[type]?.({ id, type, now, iso: toIso(now) }, shopify()));
}

it('keeps the later of two updates of a product within one second, which arrives first', async () => {
  const blocks = sectionOf('docs/guides/ordering.md', 'Ties').split('```');
  const code = blocks.find((block) => block.includes("headers['x-shopify-triggered-at']"))?.replace(/^ts/, '') ?? '';
  const { rule } = runSample<{ rule: EventRule }>(code);
  const sources = defineSources({ shop: { provider: shopify(), on: { 'products/update': rule } } });
  await using receiver = await testReceiver({ sources, tables: { products: { partitionKey: 'id' } } });

  for (const [title, digits] of Object.entries({ later: '123456789', earlier: '123456788' })) {
    const headers = { 'x-shopify-triggered-at': toIso(epochMs(SECOND)).replace('000Z', `${digits}Z`) };
    await receiver.send('shop', { ...sampleOf('products/update', title), title }, { type: 'products/update', headers });
    await receiver.drain();
  }
  expect(receiver.outcomes.at(-1)?.outcome).toBe('superseded');
  const headers = { 'x-shopify-triggered-at': toIso(epochMs(SECOND)), 'x-shopify-test': 'true' };
  await receiver.send('shop', { id: 1, title: 'example' }, { type: 'products/update', headers });
  await receiver.drain();

  expect(receiver.items('products')).toMatchObject([{ title: 'later' }]);
});

it("the reference's sample ships a real order, but no test order", async () => {
  const block = blocksOf('docs/reference/providers.md').find(({ code }) => code.includes("work.emit('ship'"));
  await using receiver = await testReceiver({ sources: runSample<{ sources: Sources }>(block?.code ?? '').sources });

  await receiver.send('shopify', { ...sampleOf('orders/paid', 'a'), test: true }, { type: 'orders/paid' });
  await receiver.send('shopify', { id: 1 }, { type: 'orders/paid', headers: { 'x-shopify-test': 'true' } });
  await receiver.send('shopify', sampleOf('orders/paid', 'c'), { type: 'orders/paid' });
  await receiver.drain();

  expect([receiver.messages.length, receiver.parked]).toEqual([1, []]);
});

it('the sample of catching up ships each new paid order once, with or without its webhook, and after a late redrive', async () => {
  const block = blocksOf('docs/guides/missing-webhooks.md').find(({ code }) => code.includes('listChanged'));
  const orders = Array.from({ length: 100 }, (_, n) => ({
    id: `o${n}`,
    version: '1',
    isPaid: n !== 1,
    createdAt: new Date(n === 99 ? 0 : SECOND - 1000).toISOString(),
    at: SECOND - 1000,
  }));
  const shipped: string[] = [];
  let isDown = true;
  const { orderChanged, clock, consumer } = runSample(block?.code ?? '', {
    CUTOVER: new Date(1000),
    fetchOrder: async (id: string) => orders.find((order) => order.id === id) ?? null,
    async listChanged(from: Date, to: Date) {
      if (isDown) throw new Error('down');
      return orders.filter(({ at }) => at >= from.getTime() && at <= to.getTime());
    },
    shipOrder: async ({ payload }: { payload: { id: string } }) => void shipped.push(payload.id),
  });
  const sources = defineSources({ shop: { provider: shopify(), on: { changed: orderChanged } }, clock });
  await using receiver = await testReceiver({
    sources,
    consumer,
    ticks: false,
    tables: { orders: { partitionKey: 'id' } },
  });

  for (const id of ['o0', 'o0', 'o1', 'o2', 'unknown']) await receiver.send('shop', { id }, { type: 'changed' });
  await receiver.send('clock', { time: new Date(SECOND) });
  await receiver.advance(hours(72));
  for (const order of orders.slice(1, 3)) Object.assign(order, { version: '2', isPaid: true });
  isDown = false;
  receiver.redrive();
  await receiver.drain();

  const sinceCutover = orders.slice(0, 99).map(({ id }) => id);
  expect([shipped.toSorted(), receiver.parked]).toEqual([sinceCutover.toSorted(), []]);
  expect(receiver.messages.filter(({ topic }) => topic === 'order.changed')).toHaveLength(5 + 99);
});

it('an order, its refund and its product have one SKU', () => {
  const [order, refund, product] = ['orders/paid', 'refunds/create', 'products/update'].map((type) => sampleOf(type));

  const skus = [order.line_items[0].sku, refund.refund_line_items[0].line_item.sku, product.variants[0].sku];

  expect(skus).toEqual(Array(3).fill('TIDE-2027'));
  expect([refund.order_id, refund.transactions[0].amount]).toEqual([order.id, order.total_price]);
});
