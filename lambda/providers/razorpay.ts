import { CHOSEN_TEXT, definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, Location, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { RazorpayEventType } from './event-types.ts';

/**
 * Razorpay webhooks. The signatures of checkout are something else.
 *
 * - Signature: bare hex in `x-razorpay-signature`, HMAC-SHA256 over the body with the webhook's secret as
 *   text (read in the official SDK, razorpay 2.9.8). No timestamp is signed.
 * - The header `x-razorpay-event-id` is unique for each event (documented), but the signature does not cover it: whoever
 *   holds a genuine delivery could send it again under another. So where money moves the name is made of what is signed:
 *   the event, its `created_at` and the id of the refund, transfer, dispute or payment. A replay has the body of the first
 *   delivery (documented). All other events are named by the header.
 * - Order: `created_at`, whole seconds.
 * - Deadline 5 s (recalled, not confirmed); retries for 24 h, after which the webhook is disabled
 *   (documented).
 *
 * @see https://razorpay.com/docs/webhooks/validate-test/
 * @see https://razorpay.com/docs/webhooks/best-practices
 * @see https://razorpay.com/docs/webhooks/replay-events
 */
export function razorpay(options: NoOptions = {}): ProviderPreset & KnownTypes<RazorpayEventType> {
  optionsOf('razorpay', options, {});
  return definePreset({
    name: 'razorpay',
    scheme: hmacScheme({ header: 'x-razorpay-signature', secret: CHOSEN_TEXT }),
    id: [...MONEY.map(about), { header: 'x-razorpay-event-id' }],
    earlierIdRules: [{ version: 1, id: [{ header: 'x-razorpay-event-id' }], onOtherBody: 'duplicate' }],
    type: [[{ json: ['event'] }]],
    eventTime: { from: { json: ['created_at'] }, unit: 's' },
    headers: ['x-razorpay-event-id'],
    deadlineSeconds: 5,
    tags: [
      ['payload', 'payment', 'entity', 'customer_id'],
      ['payload', 'payment', 'entity', 'id'],
      ['payload', 'payment', 'entity', 'order_id'],
      ['payload', 'subscription', 'entity', 'id'],
      ['payload', 'refund', 'entity', 'id'],
    ],
    retryHorizonHours: 24,
    redelivers: true,
  });
}

/** What moves it; a payment may have several of the others, so it comes last. */
const MONEY = ['refund', 'transfer', 'dispute', 'payment'];

const about = (entity: string): readonly Location[] => [
  { json: ['event'] },
  { json: ['payload', entity, 'entity', 'id'] },
  { json: ['created_at'] },
];
