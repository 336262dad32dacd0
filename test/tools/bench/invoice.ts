/**
 * A delivery of `invoice.paid` with the size of a real one. The sample alone is too small and compresses too well: it has
 * short IDs, and lacks the URLs, the address and the indentation. Its history item would take one write unit less.
 */
import { createHash, createHmac, randomUUID } from 'node:crypto';
import type Stripe from 'stripe';
import { invoice } from '../../../lambda/providers/samples/stripe/billing.ts';
import { toApiEvent } from '../../support/api-event.ts';

export const STRIPE_SECRET = 'whsec_benchmark-secret';

/** Returns letters and digits that do not compress, and that depend only on the seed. */
const noise = (seed: string, length: number): string =>
  createHash('shake256', { outputLength: length }).update(seed).digest('base64').replace(/\W/g, '0').slice(0, length);

export interface InvoiceOptions {
  /** The number of invoice lines. Each has its own IDs, and adds about 1.5 KB. @default 1 */
  readonly lines?: number;
  /** @default 0 */
  readonly ageSeconds?: number;
}

/** @param seed Determines the IDs of the event, the invoice and the customer. */
export function invoiceBody(seed: string, { lines = 1, ageSeconds = 0 }: InvoiceOptions = {}): string {
  const created = Math.floor(Date.now() / 1000) - ageSeconds;
  const idOf = (prefix: string): string =>
    `${prefix}_${noise(seed + prefix, /^(cus|prod|si)$/.test(prefix) ? 14 : 24)}`;
  const path = `acct_${noise('account', 16)}/test_${noise(seed, 96)}`;
  const object: Stripe.Invoice = {
    ...invoice({ created, serial: 1 }, 'paid'),
    account_country: 'DE',
    account_name: 'Harbour Software GmbH',
    customer_address: {
      city: 'Hamburg',
      country: 'DE',
      line1: 'Am Leuchtturm 12',
      line2: null,
      postal_code: '20457',
      state: null,
    },
    hosted_invoice_url: `https://invoice.stripe.com/i/${path}?s=ap`,
    invoice_pdf: `https://pay.stripe.com/invoice/${path}/pdf?s=ap`,
  };
  const [line] = object.lines.data;
  for (let n = 1; n < lines && line !== undefined; n++) {
    const sku = Buffer.from(noise(`${seed}${n}`, 16)).toString('hex');
    object.lines.data.push({ ...line, id: `il_${noise(sku, 24)}`, amount: n * 37, metadata: { sku } });
  }
  const event: Stripe.InvoicePaidEvent = {
    id: idOf('evt'),
    object: 'event',
    api_version: '2026-10-28.endive',
    created,
    data: { object },
    livemode: false,
    pending_webhooks: 1,
    request: { id: null, idempotency_key: null },
    type: 'invoice.paid',
  };
  const ids = new Map<string, string>();
  return JSON.stringify(event, null, 2).replace(/([a-z]+)_sample_\w+/g, (_id, prefix) => {
    if (!ids.has(prefix)) ids.set(prefix, idOf(prefix));
    return ids.get(prefix) ?? '';
  });
}

/** Returns a signature header for the body. */
export function signatureOf(body: string): Readonly<Record<string, string>> {
  const t = Math.floor(Date.now() / 1000);
  return {
    'stripe-signature': `t=${t},v1=${createHmac('sha256', STRIPE_SECRET).update(`${t}.${body}`).digest('hex')}`,
  };
}

/** The other headers of Stripe and API Gateway, which history stores with the body. */
export const STRIPE_HEADERS = {
  accept: '*/*; q=0.5, application/json',
  'cache-control': 'no-cache',
  'content-type': 'application/json; charset=utf-8',
  host: 'a1b2c3d4e5.execute-api.us-east-1.amazonaws.com',
  'user-agent': 'Stripe/1.0 (+https://stripe.com/docs/webhooks)',
  'x-amzn-trace-id': 'Root=1-6b31f2a4-5c0e7d914a8b3f6027d1e9c8',
  'x-forwarded-for': '192.0.2.10',
  'x-forwarded-port': '443',
  'x-forwarded-proto': 'https',
};

/** Builds a signed delivery for a new invoice of a new customer. */
export function invoicePaid(options?: InvoiceOptions): object {
  const body = invoiceBody(randomUUID(), options);
  return toApiEvent('stripe', { body, headers: { ...STRIPE_HEADERS, ...signatureOf(body) } });
}
