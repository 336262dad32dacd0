import { pathsUnder } from './engine/body-path.ts';
import { buildPreset, hmacScheme, optionsOf, USER_CHOSEN_SECRET } from './engine/define-preset.ts';
import type { KnownTypes, Location, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { RazorpayEventType } from './event-types.ts';

/**
 * Razorpay webhooks. Checkout signatures are a different mechanism.
 *
 * - Signature: HMAC-SHA256 of the body in `x-razorpay-signature` (razorpay 2.9.8). No timestamp is signed.
 * - Event ID: the signed `event`, `created_at` and the ID of the refund, transfer, dispute or payment. Other events use
 *   the unsigned header `x-razorpay-event-id`.
 * - Type: `event`. `created_at` has whole seconds.
 * - Timeout 5 s (unconfirmed). Razorpay retries for 24 hours and then disables the webhook.
 *
 * @see https://razorpay.com/docs/webhooks/validate-test/
 * @see https://razorpay.com/docs/webhooks/best-practices
 * @see https://razorpay.com/docs/webhooks/replay-events
 */
export function razorpay(options: NoOptions = {}): ProviderPreset & KnownTypes<RazorpayEventType> {
  optionsOf('razorpay', options, {});
  return buildPreset({
    name: 'razorpay',
    scheme: hmacScheme({ header: 'x-razorpay-signature', secret: USER_CHOSEN_SECRET }),
    id: [...MONEY_ENTITIES.map(idPartsFor), { header: 'x-razorpay-event-id' }],
    earlierIdRules: [{ version: 1, id: [{ header: 'x-razorpay-event-id' }], onOtherBody: 'duplicate' }],
    type: [[{ json: ['event'] }]],
    eventTime: { from: { json: ['created_at'] }, unit: 's' },
    headers: ['x-razorpay-event-id'],
    deadlineSeconds: 5,
    tags: pathsUnder(
      'payload',
      '*.entity.customer_id payment.entity.id *.entity.order_id subscription.entity.id refund.entity.id',
      '*.entity.id *.entity.payment_id *.entity.subscription_id *.entity.invoice_id',
    ),
    retryHorizonHours: 24,
    redelivers: true,
  });
}

/**
 * The entities that move money, in order of precedence. `payment` is last, because one payment may have several of the
 * others.
 */
const MONEY_ENTITIES = ['refund', 'transfer', 'dispute', 'payment'];

const idPartsFor = (entity: string): readonly Location[] => [
  { json: ['event'] },
  { json: ['payload', entity, 'entity', 'id'] },
  { json: ['created_at'] },
];
