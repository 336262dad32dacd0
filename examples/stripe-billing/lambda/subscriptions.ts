import type { EventRule, MessageHandler, Topics } from 'oncehook';
import type Stripe from 'stripe';
import { Subscription } from './entities.ts';
import { currentSubscription, isSample, stripeApi } from './stripe-api.ts';

type SubscriptionEvent = Extract<Stripe.Event, { type: `customer.subscription.${string}` }>;

/** Mirrors a subscription's status. `serialize` keeps a slow fetch from overwriting a newer one. */
export const syncSubscription: EventRule<SubscriptionEvent> = {
  serialize: (event) => event.body.data.object.id,
  async handle(event, work) {
    const { id: subscriptionId, customer, status } = await currentSubscription(event.body.data.object);
    const customerId = typeof customer === 'string' ? customer : customer.id;
    work.write({ Put: Subscription.put({ subscriptionId, customerId, status }).params() });
  },
};

/**
 * Cancels a customer's subscriptions at the end of their period. It lists them from Stripe, because the table lacks
 * those whose events have not arrived yet.
 */
export const cancelAtPeriodEnd: MessageHandler<Topics['renewals.stop']> = async ({ payload }, work) => {
  if (isSample(payload.customer)) return;
  const { subscriptions } = await stripeApi();
  for await (const { id, status } of subscriptions.list({
    customer: payload.customer,
    created: { lte: payload.asOf },
  })) {
    if (status !== 'active' && status !== 'past_due') continue;
    await work.step(`cancel-${id}`, async (idempotencyKey) => {
      await subscriptions.update(id, { cancel_at_period_end: true }, { idempotencyKey });
    });
  }
};
