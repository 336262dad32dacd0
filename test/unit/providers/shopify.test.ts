import { expect, it } from 'vitest';
import { identify } from '../../../lambda/identity/identify.ts';
import { shopify } from '../../../lambda/oncehook.ts';
import { T0 } from '../../support/manual-clock.ts';
import { type Delivery, identified, sourceOf } from '../../support/providers/delivery.ts';
import { TEXT } from '../../support/providers/senders.ts';
import { testPreset } from './contract/preset.ts';

const order = (headers: Readonly<Record<string, string>>): Delivery => ({
  headers: { 'x-shopify-topic': 'orders/paid', 'x-shopify-event-id': 'e-1', ...headers },
  body: { id: 1, admin_graphql_api_id: 'gid://shopify/Order/1' },
});

testPreset(shopify, TEXT, {
  first: order({ 'x-shopify-webhook-id': 'w-1' }),
  eventId: 'e-1|orders/paid|gid://shopify/Order/1',
  duplicates: { 'by a second subscription': order({ 'x-shopify-webhook-id': 'w-2' }) },
  others: {
    'for the same action, on another topic': order({ 'x-shopify-topic': 'orders/updated' }),
    'with equal bytes': order({ 'x-shopify-event-id': 'e-2' }),
  },
});

const changed = (webhook: string, handle: string): Delivery => ({
  headers: { 'shopify-webhook-id': webhook, 'shopify-event-id': 'e-1', 'shopify-topic': 'Product' },
  body: { topic: 'Product', handle },
});

testPreset(
  shopify,
  { ...TEXT, options: { family: 'events' } },
  {
    first: changed('w-1', 'prices'),
    eventId: 'w-1',
    duplicates: { 'without changes': changed('w-1', 'prices') },
    others: { 'by a subscription to other data': changed('w-2', 'stock') },
  },
);

it.each([[[]], [[{ id: 1 }]], [1], [true], [null]])(
  'shopify() refuses the body %j, as the official SDK does',
  (body) => {
    const source = sourceOf(shopify(), 'orders/paid');

    expect(identified(source, { ...order({}), body })).toEqual({
      kind: 'malformed',
      reason: 'the body is not a JSON object',
    });
  },
);

it('shopify() opens such a body if it was queued earlier, and accepts XML', () => {
  const { headers = {} } = order({});
  const body = Buffer.from('[]');

  const queued = identify(sourceOf(shopify()), { headers, body, receivedAt: T0 }, body, { receipt: 'earlier' });
  const xml = identified(sourceOf(shopify({ format: 'xml' })), { headers, body: '<order/>' });

  expect([queued.kind, xml.kind]).toEqual(['identified', 'identified']);
});

it('shopify() throws for an invalid family option', () => {
  expect(() => Reflect.apply(shopify, undefined, [{ family: 'classic' }])).toThrow(
    /^shopify\(\) needs family to be 'webhooks' or 'events', got "classic"$/,
  );
});
