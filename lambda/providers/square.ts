import { isRecord, valueAt } from '../core/unknown-value.ts';
import { pathsUnder } from './engine/body-path.ts';
import { buildPreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import { withOtherTimes } from './engine/other-times.ts';
import type { EventTime, KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import { textAt } from './engine/read-location.ts';
import type { SquareEventType } from './event-types.ts';

/**
 * Square webhooks. Set `publicUrl` on the source to the exact notification URL.
 *
 * - Signature: HMAC-SHA256 of URL and body (square 46.0.0). No timestamp is signed. The SHA-1 header is not verified,
 *   but `forward` sends it.
 * - Event ID: `event_id`. Without it, the ID is the body hash.
 * - Type: `type`. To copy the state of a payment or an order, use its `version` as the sequence of `order`
 *   (unconfirmed).
 * - Time: `created_at`. If that is in 1970, as in Square's payout samples, the object's own time is used.
 * - Timeout 10 s, eleven retries within 24 hours (both unconfirmed).
 *
 * @see https://developer.squareup.com/docs/webhooks/step3validate
 */
export function square(options: NoOptions = {}): ProviderPreset & KnownTypes<SquareEventType> {
  optionsOf('square', options, {});
  return buildPreset({
    name: 'square',
    scheme: hmacScheme({ header: 'x-square-hmacsha256-signature', encoding: 'base64', signed: ['url', 'body'] }),
    otherSignatures: [
      hmacScheme({ hash: 'sha1', header: 'x-square-signature', encoding: 'base64', signed: ['url', 'body'] }),
    ],
    id: [{ json: ['event_id'] }],
    type: [[{ json: ['type'] }]],
    eventTime: withOtherTimes({ from: { json: ['created_at'] }, unit: 'iso8601' }, objectTimes),
    headers: ['square-environment', 'square-initial-delivery-timestamp', 'square-subscription-id', 'square-version'],
    retryHeaders: { 'square-retry-number': null, 'square-retry-reason': null },
    deadlineSeconds: 10,
    tags: [
      ['data', 'id'],
      ...pathsUnder(
        'data.object',
        '*.customer_id invoice.primary_recipient.customer_id linked_customer_id unlinked_customer_id *.customer_ids.*',
        'event_context.merge.from_customer_ids.* *.order_id *.payment_id *.subscription_id *.payment_ids.*',
        '*.*.customer_id *.*.order_id *.*.payment_id',
      ),
    ],
    retryHorizonHours: 24,
    redelivers: true,
  });
}

/**
 * Treating 1970 as no time instead would apply a resend after the dedup window again.
 *
 * @see https://developer.squareup.com/reference/square/webhooks/payout.paid
 */
function objectTimes(body: unknown): readonly EventTime[] {
  const objects = valueAt(body, ['data', 'object']);
  if (!isRecord(objects) || textAt({ json: ['created_at'] }, {}, body)?.startsWith('1970-') !== true) return [];
  return Object.keys(objects).flatMap((name) =>
    ['created_at', 'updated_at'].map(
      (field): EventTime => ({ from: { json: ['data', 'object', name, field] }, unit: 'iso8601' }),
    ),
  );
}
