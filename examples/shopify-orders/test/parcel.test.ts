/** What happens once the carrier has an order. */
import assert from 'node:assert/strict';
import { beforeEach, type TestContext, test } from 'node:test';
import type { FakeOrder } from './fake-shop.ts';
import {
  before,
  DAY,
  edit,
  HOUR,
  loseResponse,
  mugs,
  NOTHING,
  open,
  receiver,
  result,
  SHIPPED,
  shop,
  toOwner,
  ULM,
  webhook,
} from './support.ts';

beforeEach((t) => open(t as TestContext));

test('a late tracking number gets one parcel, one email and one fulfillment', async () => {
  shop.place('1', { mug: 2 });
  shop.carrier.numberAfter = 3 * HOUR;
  // The second version's message runs before the carrier lists the shipment.
  await receiver.send('shopify', { id: 1 }, { type: 'orders/paid' });
  await receiver.advance(2000);
  await edit({}, 0);
  await receiver.drain();
  assert.deepEqual([result(), toOwner()], [SHIPPED, []]);
});

test('a shipment that is cancelled before it has a tracking number is reported once', async () => {
  shop.place('1', { mug: 2 });
  shop.carrier.numberAfter = 3 * HOUR;
  await webhook();
  for (const shipment of shop.carrier.shipments) shipment.isCancelled = true;
  await edit({});
  await edit({ lines: [mugs(2, 0)] });
  assert.deepEqual(result(), { ...NOTHING, shipments: ['1 cancelled'] });
  assert.match(toOwner().join('\n'), /^Order #1 has not shipped. Its shipment is cancelled.*$/);
});

test('a cancellation stops the parcel without an email, even if its webhook is lost', async () => {
  shop.place('1', { mug: 2 });
  await before('parcel.needs-review', () => shop.change('1', { cancelledAt: shop.time() }));
  assert.deepEqual([result(), toOwner()], [{ ...NOTHING, shipments: ['1 cancelled'] }, []]);
});

test('the removal of every item stops the parcel', async () => {
  shop.place('1', { mug: 2 });
  await webhook();
  await edit({ displayFinancialStatus: 'PARTIALLY_REFUNDED', lines: [{ ...mugs(0), removed: 2 }] });
  assert.deepEqual([result().shipments, toOwner()], [['1 cancelled'], []]);
});

test('a full refund cancels the shipment, even without its lines', async () => {
  shop.place('1', { mug: 2 });
  await before('parcel.needs-review', () => shop.change('1', { displayFinancialStatus: 'REFUNDED' }));
  await webhook();
  assert.deepEqual(result(), { ...NOTHING, shipments: ['1 cancelled'] });
});

test('an edit after a cancellation still cancels the shipment', async () => {
  shop.place('1', { mug: 2 });
  await webhook();
  shop.change('1', { cancelledAt: shop.time() });
  await before('version.stored', () => {
    shop.change('1', {});
    return webhook();
  });
  assert.deepEqual(result().shipments, ['1 cancelled']);
});

for (const [news, change] of Object.entries<() => Partial<FakeOrder>>({
  'cancelled too late': () => ({ cancelledAt: shop.time() }),
  'address was changed': () => ({ shippingAddress: ULM }),
  'Items were added': () => ({ lines: [mugs(3, 1)] }),
  'refunded or removed': () => ({ lines: [{ ...mugs(1, 0), removed: 1 }] }),
  'fulfillment was cancelled'() {
    for (const each of shop.fulfillments) each.status = 'CANCELLED';
    return { lines: [mugs(2)] };
  },
})) {
  test(`the owner hears "${news}" once, and nothing more ships`, async () => {
    shop.place('1', { mug: 2 });
    await webhook();
    await edit(change(), 2 * DAY);
    await edit({});
    assert.deepEqual([result(), toOwner().length], [SHIPPED, 1]);
    assert.match(toOwner().join(), new RegExp(`^Order #1 .*${news}.*\nParcel TRACK1 has 2 of mug`));
  });
}

test('the marking, a tag and a return are not reported', async () => {
  shop.place('1', { mug: 2 });
  await webhook();
  await edit({ tags: ['vip'] });
  await edit({ displayFinancialStatus: 'PARTIALLY_REFUNDED', lines: [{ ...mugs(1, 0), removed: 1 }] }, 14 * DAY);
  await edit({ displayFinancialStatus: 'REFUNDED', lines: [{ ...mugs(0), removed: 2 }] });
  assert.deepEqual([result(), toOwner()], [SHIPPED, []]);
});

test('an order that staff fulfill after the carrier has it is reported, and not marked', async () => {
  shop.place('1', { mug: 2 });
  await before('parcel.needs-review', () => edit({ lines: [mugs(2, 1)] }));
  assert.deepEqual([result(), toOwner().length], [{ ...SHIPPED, fulfilled: 0 }, 1]);
});

for (const [name, lines] of Object.entries({
  'ship by hand': [mugs(2, 0)],
  'swap an item': [
    { ...mugs(0), removed: 2 },
    { ...mugs(2), sku: 'cap' },
  ],
})) {
  test(`staff who cancel the fulfillment are warned before they ${name}`, async () => {
    shop.place('1', { mug: 2 });
    await webhook();
    for (const each of shop.fulfillments) each.status = 'CANCELLED';
    await edit({ lines: [mugs(2)] });
    assert.match(toOwner().join(), /^Order #1 .*fulfillment was cancelled.*\nParcel TRACK1 has 2 of mug/);
    await edit({ lines });
    assert.deepEqual(result(), SHIPPED);
  });
}

test('an item that is added weeks later is reported', async () => {
  shop.place('1', { mug: 2 });
  await webhook();
  await edit({ lines: [mugs(3, 1)] }, 14 * DAY);
  assert.match(toOwner().join(), /^Order #1 .*Items were added/);
});

for (const [name, change, news] of [
  ['an address', { shippingAddress: ULM }, /address was changed/],
  ['an item', { lines: [mugs(3)] }, /not marked.*\nParcel TRACK1 has 2 of mug. The order now has 3 of mug/],
  ['a cancellation', { cancelledAt: new Date().toISOString() }, /cancelled too late/],
  ['a full refund', { displayFinancialStatus: 'REFUNDED' }, /not marked/],
] satisfies [string, Partial<FakeOrder>, RegExp][]) {
  test(`after a lost response, ${name} that the parcel does not reflect is reported`, async () => {
    shop.place('1', { mug: 2 });
    shop.carrier.leavesAfter = 0;
    loseResponse(() => shop.change('1', change));
    await webhook();
    await webhook();
    assert.deepEqual([result().shipments, toOwner().length], [['1'], 1]);
    assert.match(toOwner().join(), news);
  });
}

test('a read from before the routing only delays the marking', async () => {
  shop.place('1', { mug: 2 });
  const { fetch } = shop;
  shop.fetch = (url, request) => {
    const [shipment] = shop.carrier.shipments;
    shop.isRouted = shipment === undefined || Date.now() > shipment.bookedAt + 30_000;
    return fetch(url, request);
  };
  await webhook();
  assert.deepEqual([result(), toOwner()], [SHIPPED, []]);
});

test('a marking whose response is lost is completed, and not reported', async () => {
  shop.place('1', {}, { lines: [mugs(1), { ...mugs(1), location: 'north' }] });
  const { fetch } = shop;
  shop.fetch = async (url, request) => {
    const response = await fetch(url, request);
    if (shop.fulfillments.length === 0) return response;
    shop.fetch = fetch;
    return new Response(null, { status: 504 });
  };
  await webhook();
  await webhook();
  assert.deepEqual([result(), toOwner()], [SHIPPED, []]);
});
