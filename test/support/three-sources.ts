import { defineSources, github, standardWebhooks, stripe } from 'oncehook';

const nothing = async (): Promise<void> => {};

/** Three sources with empty handlers, for tests that run no handler. */
export const sources = defineSources({
  stripe: { provider: stripe(), on: { 'invoice.paid': nothing } },
  github: { provider: github(), on: { push: nothing } },
  bazaar: { provider: standardWebhooks(), on: { 'slip.credited': nothing, 'account.updated': nothing } },
});
