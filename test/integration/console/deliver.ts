import Stripe from 'stripe';
import { stringifyJson } from '../../../lambda/core/encoding/json.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';

const STARTED_AT = Math.floor(Date.now() / 1000);

/** Sends a signed Stripe event and returns its body. */
export async function deliver(
  aws: Pick<LocalAws, 'webhookUrl' | 'secrets'>,
  id: string,
  type: string,
  customer: string,
  fields: object = {},
  ageDays = 0,
): Promise<string> {
  const created = STARTED_AT - ageDays * 86_400;
  const object = { customer, amount_paid: 4900, currency: 'eur', ...fields };
  const payload = stringifyJson({ id, object: 'event', type, created, data: { object } });
  await post(aws.webhookUrl('stripe'), aws.secrets['stripe']?.[0] ?? '', payload);
  return payload;
}

/** Sends a signed Stripe event to a tenant of the source `shop`. */
export const deliverToTenant = (aws: LocalAws, name: string, id: string, type: string): Promise<void> =>
  post(
    `${aws.webhookUrl('shop')}/${name}`,
    'whsec_0123456789abcdef',
    stringifyJson({ id, object: 'event', type, created: STARTED_AT, data: { object: { customer: 'cus_shared' } } }),
  );

async function post(url: string, secret: string, payload: string): Promise<void> {
  const signature = Stripe.webhooks.generateTestHeaderString({ payload, secret });
  const response = await fetch(url, {
    method: 'POST',
    body: payload,
    headers: { 'stripe-signature': signature },
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} responded with ${response.status}: ${text}`);
}
