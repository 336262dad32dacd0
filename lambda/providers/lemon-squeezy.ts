import { lemonSqueezyIdRules } from '../upgrade/preset-id-rules.ts';
import { buildPreset, hmacScheme, optionsOf, USER_CHOSEN_SECRET } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { LemonSqueezyEventType } from './event-types.ts';

/**
 * Lemon Squeezy webhooks.
 *
 * - Signature: HMAC-SHA256 of the body in `x-signature`. No timestamp is signed.
 * - Event ID: event name, object ID and `updated_at`, or the body hash if one is missing. Subscriptions can change
 *   twice within a second (lmsqueezy/lemonsqueezy.js#116), so theirs also includes status, variant and quantity, but
 *   only if all three are present. While `first_subscription_item` is null, as in a trial, a second event with the same
 *   name and `updated_at` therefore has the same ID. It is parked if its `status` differs.
 * - Type: the signed field `meta.event_name`.
 * - Retries after 5, 25 and 125 s (unconfirmed). The preset allows a day for manual resends.
 *
 * @see https://docs.lemonsqueezy.com/help/webhooks/signing-requests
 * @see https://docs.lemonsqueezy.com/guides/developer-guide/webhooks
 */
export function lemonSqueezy(options: NoOptions = {}): ProviderPreset & KnownTypes<LemonSqueezyEventType> {
  optionsOf('lemonSqueezy', options, {});
  return buildPreset({
    name: 'lemon-squeezy',
    scheme: hmacScheme({ header: 'x-signature', secret: USER_CHOSEN_SECRET }),
    id: [
      [
        ...CHANGE,
        { json: ['data', 'attributes', 'status'] },
        { json: ['data', 'attributes', 'variant_id'] },
        { json: ['data', 'attributes', 'first_subscription_item', 'quantity'] },
      ],
      CHANGE,
    ],
    earlierIdRules: lemonSqueezyIdRules(),
    fingerprint: { fields: [[['data', 'attributes', 'status']]], isProof: false },
    type: [[{ json: ['meta', 'event_name'] }]],
    eventTime: { from: { json: ['data', 'attributes', 'updated_at'] }, unit: 'iso8601' },
    headers: ['x-event-name'],
    tags: [
      ['data', 'attributes', 'customer_id'],
      ['data', 'id'],
      ['data', 'attributes', 'order_id'],
      ['data', 'attributes', 'order_number'],
      ['data', 'attributes', 'subscription_id'],
    ],
    retryHorizonHours: 24,
    redelivers: true,
  });
}

const CHANGE = [
  { json: ['meta', 'event_name'] },
  { json: ['data', 'id'] },
  { json: ['data', 'attributes', 'updated_at'] },
];
