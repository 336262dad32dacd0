import { sql } from 'drizzle-orm';
import { defineSources, hours, Permanent, stripe } from 'oncehook';
import type Stripe from 'stripe';
import { db } from './db.ts';
import { notifications, revenue, subscriptions } from './schema.ts';
import { currentSubscription } from './stripe-api.ts';

declare module 'oncehook' {
  interface Topics {
    'payment.received': { customer: string };
  }
}

type SubscriptionEvent = Extract<Stripe.Event, { type: `customer.subscription.${string}` }>;

const recordPayment = db.handler<Stripe.InvoicePaidEvent>(async (event, work) => {
  const { id, customer, currency, amount_paid: amount } = event.body.data.object;
  if (!id || typeof customer !== 'string') throw new Permanent('The invoice has no ID or customer.');
  if (amount === 0) return;

  // Stripe can send two events for one payment.
  work.alsoOnce(`invoice-paid:${id}`);
  await work.tx
    .insert(revenue)
    .values({ customer, currency, total: amount })
    .onConflictDoUpdate({
      target: [revenue.customer, revenue.currency],
      set: { total: sql`${revenue.total} + ${amount}` },
    });
  work.emit('payment.received', { customer });
});

const syncSubscription = db.handler<SubscriptionEvent, Stripe.Subscription>({
  prepare: (event) => currentSubscription(event.body.data.object),
  async apply(_event, work, { id, customer, status }) {
    await work.tx
      .insert(subscriptions)
      .values({ id, customer: typeof customer === 'string' ? customer : customer.id, status })
      .onConflictDoUpdate({ target: subscriptions.id, set: { status } });
  },
});

export const sources = defineSources(
  {
    stripe: {
      provider: stripe<Stripe.Event>({ mode: process.env['STAGE'] === 'live' ? 'live' : 'test' }),
      retryFor: hours(20),
      on: {
        'invoice.paid': recordPayment,
        // `serialize` keeps a slow fetch from overwriting a newer one.
        'customer.subscription.*': { serialize: (event) => event.body.data.object.id, handle: syncSubscription },
      },
    },
  },
  { strict: true },
);

/** Runs after the handler's transaction has committed, in a transaction of its own. */
export const consumer = db.consumer(
  {
    'payment.received': async ({ topic, payload }, work) => {
      await work.tx.insert(notifications).values({ customer: payload.customer, topic });
    },
  },
  { retryFor: hours(20), strict: true },
);
