import { defineSources, hours, onceConsumer, stripe } from 'oncehook';
import type Stripe from 'stripe';
import { InvoiceEvent, recordPayment, stopRenewals } from './invoices.ts';
import { cancelAtPeriodEnd, syncSubscription } from './subscriptions.ts';

declare module 'oncehook' {
  interface Topics {
    'renewals.stop': { customer: string; asOf: number };
  }
}

export const sources = defineSources(
  {
    stripe: {
      provider: stripe<Stripe.Event>({ mode: process.env['STAGE'] === 'live' ? 'live' : 'test' }),
      retryFor: hours(20),
      on: {
        'invoice.paid': { schema: InvoiceEvent, handle: recordPayment },
        'invoice.marked_uncollectible': { schema: InvoiceEvent, handle: stopRenewals },
        'customer.subscription.*': syncSubscription,
      },
    },
  },
  { strict: true },
);

export const consumer = onceConsumer({ 'renewals.stop': cancelAtPeriodEnd }, { retryFor: hours(20), strict: true });
