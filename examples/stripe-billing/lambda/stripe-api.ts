import { secret } from 'oncehook';
import Stripe from 'stripe';

/** Only a call that is harmless to repeat gets a short timeout. Give a write its step's idempotency key, and let it wait. */
const READ_TIMEOUT_MS = 5000;

/** Creates the client on use instead of at import, because the key is not available when the CDK loads this module. */
const stripeApi = async (): Promise<Stripe> =>
  new Stripe(await secret('stripeKey'), {
    httpClient: Stripe.createFetchHttpClient(),
    // Oncehook does the retrying.
    maxNetworkRetries: 0,
  });

/** Whether the ID is from a sample of `oncehook send`, which exists in no Stripe account. */
const isSample = (id: string): boolean => id.includes('_sample_');

/**
 * Fetches the subscription's current state, because the one in an event may be out of date. `stripeAccount` is the
 * connected account that owns it, if any.
 */
export const currentSubscription = async (
  copy: Stripe.Subscription,
  stripeAccount: string | undefined,
): Promise<Stripe.Subscription> =>
  isSample(copy.id)
    ? copy
    : (await stripeApi()).subscriptions.retrieve(copy.id, {}, { stripeAccount, timeout: READ_TIMEOUT_MS });
