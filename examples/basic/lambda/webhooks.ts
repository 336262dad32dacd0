import { defineSources, stripe } from 'oncehook';
import type Stripe from 'stripe';
import { creditInvoice } from './handlers/credit-invoice.ts';

export { consumer } from './consumer.ts';

/** Webhook sources and their handlers. Each key is the last segment of the source's URL. */
export const sources = defineSources({
  stripe: {
    provider: stripe<Stripe.Event>({ mode: process.env['STAGE'] === 'live' ? 'live' : 'test' }),
    on: { 'invoice.paid': creditInvoice },
  },
});
