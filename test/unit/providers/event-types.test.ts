import type { Stripe } from 'stripe';
import { expectTypeOf, it } from 'vitest';
import type { StripeEventType } from '../../../lambda/providers/event-types.ts';

it("every StripeEventType is an event type in Stripe's SDK", () => {
  expectTypeOf<StripeEventType>().toExtend<Stripe.Event['type'] | Stripe.V2.Core.Event['type']>();
});
