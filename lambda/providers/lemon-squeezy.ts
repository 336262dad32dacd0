import { CHOSEN_TEXT, definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { LemonSqueezyEventType } from './event-types.ts';

/**
 * Lemon Squeezy.
 *
 * - Signature: bare hex in `x-signature`, HMAC-SHA256 over the body with the signing secret as text
 *   (second-hand, confirmed by a vector). No timestamp is signed, so only the inbox stops a replay.
 * - An event has no id: `meta.webhook_id` names the webhook. It is named by event name, the id of what it
 *   is about and that one's `updated_at`, all of them signed. That time has whole seconds (documented), and one update of a
 *   subscription follows another sooner (reported: lmsqueezy/lemonsqueezy.js issue 116); so the name of a subscription's
 *   event also has what can be changed: status, variant and quantity.
 * - Type: `meta.event_name`, and not `x-event-name`, which is not signed.
 * - Only 200 counts as success; retries after 5, 25 and 125 s (recalled, not confirmed). A day leaves room
 *   for a resend by hand.
 *
 * @see https://docs.lemonsqueezy.com/help/webhooks/signing-requests
 * @see https://docs.lemonsqueezy.com/guides/developer-guide/webhooks
 */
export function lemonSqueezy(options: NoOptions = {}): ProviderPreset & KnownTypes<LemonSqueezyEventType> {
  optionsOf('lemonSqueezy', options, {});
  return definePreset({
    name: 'lemon-squeezy',
    scheme: hmacScheme({ header: 'x-signature', secret: CHOSEN_TEXT }),
    id: [
      [
        ...CHANGE,
        { json: ['data', 'attributes', 'status'] },
        { json: ['data', 'attributes', 'variant_id'] },
        { json: ['data', 'attributes', 'first_subscription_item', 'quantity'] },
      ],
      CHANGE,
    ],
    earlierIdRules: [{ version: 1, id: [CHANGE] }],
    type: [[{ json: ['meta', 'event_name'] }]],
    eventTime: { from: { json: ['data', 'attributes', 'updated_at'] }, unit: 'iso8601' },
    headers: ['x-event-name'],
    tags: [
      ['data', 'attributes', 'customer_id'],
      ['data', 'id'],
      ['data', 'attributes', 'order_id'],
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
