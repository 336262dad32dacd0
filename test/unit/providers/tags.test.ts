import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseJson } from '../../../lambda/core/encoding/json.ts';
import { adyen, lemonSqueezy, paddle, razorpay, shopify, square, stripe } from '../../../lambda/oncehook.ts';
import { eventsAt } from '../../../lambda/providers/engine/batch.ts';
import { textAt } from '../../../lambda/providers/engine/read-location.ts';

it.each([
  ['adyen-batch', adyen()],
  ['lemonsqueezy-order-created', lemonSqueezy()],
  ['paddle-subscription-updated', paddle()],
  ['razorpay-payment-captured', razorpay()],
  ['shopify-orders-paid', shopify()],
  ['square-payment-updated', square()],
  ['stripe-invoice-paid', stripe()],
])('the default tags find the object and its customer or order in %s', (name, preset) => {
  const payload = parseJson(
    readFileSync(new URL(`../../golden/providers/payloads/${name}.json`, import.meta.url), 'utf8'),
  );
  const event = eventsAt(preset, payload)?.[0];

  const tags = new Set(preset.tags?.flatMap((json) => textAt({ json }, {}, event) ?? []));

  expect(tags.size).toBeGreaterThanOrEqual(2);
});
