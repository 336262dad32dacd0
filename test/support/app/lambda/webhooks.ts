/** The entry module of the library's tests. GitHub's events are queued, and the others are applied at once. */
import { defineSources, github, hours, onceConsumer, standardWebhooks, stripe } from 'oncehook';
import { countCommits, countReceipt, creditInvoice, creditSlip } from './handlers.ts';

const retryFor = hours(20);

export const sources = defineSources({
  stripe: { provider: stripe(), retryFor, on: { 'invoice.paid': creditInvoice } },
  github: { provider: github(), retryFor, on: { push: countCommits } },
  bazaar: { provider: standardWebhooks(), retryFor, on: { 'slip.credited': creditSlip } },
});

export const consumer = onceConsumer({ 'receipt.requested': countReceipt }, { retryFor });
