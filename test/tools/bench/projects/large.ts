/** The small project, grown to 12 sources, 200 further rules with Zod schemas, 40 further topics and Stripe's SDK. */
import { defineSources, github, onceConsumer, secret, standardWebhooks, stripe } from 'oncehook';
import Stripe from 'stripe';
import { z } from 'zod';
import { callApi, chain, takeOrder } from './orders.ts';

const times = <Value>(length: number, prefix: string, make: () => Value): Record<string, Value> =>
  Object.fromEntries(Array.from({ length }, (_, n) => [`${prefix}${n}`, make()]));

const rule = () => ({
  schema: z.object({ data: z.object({ id: z.string().min(1), amount: z.int(), tags: z.array(z.string()) }) }),
  handle: takeOrder,
});

const invoice = z.object({ data: z.object({ object: z.object({ customer: z.string(), amount_paid: z.int() }) }) });

export const sources = defineSources({
  stripe: {
    provider: stripe(),
    on: {
      'invoice.paid': { schema: invoice, handle: takeOrder },
      'invoice.voided': async () => {
        const { livemode } = await new Stripe(await secret('stripeKey')).balance.retrieve();
        return { livemode };
      },
    },
  },
  github: { provider: github(), on: { push: { schema: z.object({ ref: z.string() }), handle: takeOrder } } },
  ...times(10, 'partner', () => ({ provider: standardWebhooks(), on: times(20, 'order.stage', rule) })),
});

export const consumer = onceConsumer({ ...chain, ...times(40, 'report', () => callApi) });
