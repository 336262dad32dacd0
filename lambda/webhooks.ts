/**
 * The example app's entry module: its webhook sources, their handlers and the message consumer.
 */
import { defineSources, github, hours, onceConsumer, standardWebhooks, stripe } from 'oncehook';
import { countCommits } from './handlers/count-commits.ts';
import { countReceipt } from './handlers/count-receipt.ts';
import { creditInvoice } from './handlers/credit-invoice.ts';
import { creditSlip } from './handlers/credit-slip.ts';
import { setPlan } from './handlers/set-plan.ts';

declare module 'oncehook' {
  interface Tables {
    readonly accounts: string;
  }
}

/** Each key is the last part of the source's URL. */
export const sources = defineSources(
  {
    stripe: { provider: stripe(), on: { 'invoice.paid': creditInvoice } },
    github: { provider: github(), on: { push: countCommits } },
    bazaar: {
      provider: standardWebhooks(),
      on: {
        'slip.credited': creditSlip,
        'account.updated': {
          handle: setPlan,
          order: { resource: (event) => event.body.data.account, sequence: (event) => event.body.data.sequence },
        },
      },
    },
  },
  { strict: true },
);

/**
 * Applies the messages that handlers emit. If you export no consumer, your own code can read the outbox queue instead.
 */
export const consumer = onceConsumer({ 'receipt.requested': countReceipt }, { retryFor: hours(20), strict: true });
