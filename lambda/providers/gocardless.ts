import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { NoOptions, ProviderPreset } from './engine/preset.ts';

/**
 * GoCardless.
 *
 * - Signature: bare hex in `webhook-signature`, HMAC-SHA256 over the body with the endpoint's secret as text (read in the
 *   official SDK, gocardless-nodejs, whose test vector verifies). No time is signed.
 * - A batch: `events`, each with an `id` that it keeps over retries and in other batches (second-hand). They may come out of
 *   order (documented); `created_at` says when each happened.
 * - Type: `payments.confirmed`, then `payments`.
 * - Deadline 10 s, any 2xx is success, 8 retries at growing intervals, of which the first are 1, 2 and 10 minutes
 *   (documented). How long they take in all is not published; three days are a guess to the safe side.
 *
 * @see https://developer.gocardless.com/getting-started/partners/staying-up-to-date-with-webhooks/
 * @see https://support.gocardless.com/hc/en-nz/articles/360000989989-Webhook-retries-failures
 */
export function gocardless(options: NoOptions = {}): ProviderPreset {
  optionsOf('gocardless', options, {});
  return definePreset({
    name: 'gocardless',
    scheme: hmacScheme({ header: 'webhook-signature' }),
    batch: ['events'],
    id: [{ json: ['id'] }],
    type: [[{ json: ['resource_type'] }, { json: ['action'] }], [{ json: ['resource_type'] }]],
    eventTime: { from: { json: ['created_at'] }, unit: 'iso8601' },
    deadlineSeconds: 10,
    tags: [
      ['links', 'customer'],
      ['links', 'payment'],
      ['links', 'mandate'],
      ['links', 'subscription'],
      ['links', 'refund'],
    ],
    retryHorizonHours: 72,
    redelivers: true,
  });
}
