/** A project without dependencies. Stripe's events are processed inline, and GitHub's are always queued. */
import { defineSources, github, onceConsumer, stripe } from 'oncehook';
import { chain, takeOrder } from './orders.ts';

export const sources = defineSources({
  stripe: { provider: stripe(), on: { 'invoice.paid': takeOrder } },
  github: { provider: github(), on: { push: takeOrder } },
});

export const consumer = onceConsumer(chain);
