import { defineSources, github, standardWebhooks, stripe } from 'oncehook';

const nothing = async (): Promise<void> => {};

/** The example's three sources with empty handlers, for tests that must not depend on the project's handlers. */
export const sources = defineSources({
  stripe: { provider: stripe(), on: { 'invoice.paid': nothing } },
  github: { provider: github(), on: { push: nothing } },
  bazaar: { provider: standardWebhooks(), on: { 'slip.credited': nothing, 'account.updated': nothing } },
});
