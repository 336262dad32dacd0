import { type EventRule, type MessageHandler, secret } from 'oncehook';
import Stripe from 'stripe';
import { Subscription } from './entities.ts';

type SubscriptionEvent = Extract<Stripe.Event, { type: `customer.subscription.${string}` }>;

/** `created` counts seconds. Within one second, creation comes first and deletion last. */
const RANK: Readonly<Record<string, number>> = {
  'customer.subscription.created': 0,
  'customer.subscription.deleted': 2,
};

/** Mirrors a subscription's status. `order` drops an event that arrives after a newer one. */
export const syncSubscription: EventRule<SubscriptionEvent> = {
  order: {
    resource: ({ body }) => body.data.object.id,
    sequence: ({ body }) => body.created * 10 + (RANK[body.type] ?? 1),
    tie: 'apply',
  },
  async handle(event, work) {
    const { id: subscriptionId, customer, status } = event.body.data.object;
    const customerId = typeof customer === 'string' ? customer : customer.id;
    work.write({ Put: Subscription.put({ subscriptionId, customerId, status }).params() });
  },
};

export const cancelAtPeriodEnd: MessageHandler<{ subscriptionId: string }> = async ({ payload }, work) => {
  // Created here, not at import: the key does not exist when the CDK loads this module.
  const stripe = new Stripe(await secret('stripeKey'), { httpClient: Stripe.createFetchHttpClient() });
  await work.step('cancel', (idempotencyKey) =>
    stripe.subscriptions.update(payload.subscriptionId, { cancel_at_period_end: true }, { idempotencyKey }),
  );
};
