import Stripe from 'stripe';
import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import type { LocalAws } from '../../packages/local/local-aws.ts';

const STARTED_AT = Math.floor(Date.now() / 1000);

/** Sends a signed Stripe event and returns its body. */
export async function deliver(
  aws: LocalAws,
  id: string,
  type: string,
  customer: string,
  fields: object = {},
  ageDays = 0,
): Promise<string> {
  const created = STARTED_AT - ageDays * 86_400;
  const object = { customer, amount_paid: 4900, currency: 'eur', ...fields };
  const payload = stringifyJson({ id, object: 'event', type, created, data: { object } });
  const signature = Stripe.webhooks.generateTestHeaderString({ payload, secret: aws.secrets['stripe']?.[0] ?? '' });
  const response = await fetch(aws.webhookUrl('stripe'), {
    method: 'POST',
    body: payload,
    headers: { 'stripe-signature': signature },
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${id} got ${response.status}: ${text}`);
  return payload;
}
