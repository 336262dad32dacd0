import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { SquareEventType } from './event-types.ts';

/**
 * Square.
 *
 * - Signature: bare base64 in `x-square-hmacsha256-signature`, HMAC-SHA256 over `<URL><body>` with the
 *   signature key as text (read in the official SDK, square 46.0.0). The URL is the notification URL
 *   exactly as it was configured: set `publicUrl` on the source. The older `x-square-signature` with SHA-1
 *   is not looked at. No timestamp is signed.
 * - `event_id` names the event; one may be sent twice (second-hand).
 * - Order: `data.object.<type>.version` of payments and orders (recalled, not confirmed); `created_at` is
 *   the event's time.
 * - Deadline 10 s, eleven retries within 24 h (both second-hand).
 *
 * @see https://developer.squareup.com/docs/webhooks/step3validate
 */
export function square(options: NoOptions = {}): ProviderPreset & KnownTypes<SquareEventType> {
  optionsOf('square', options, {});
  return definePreset({
    name: 'square',
    scheme: hmacScheme({ header: 'x-square-hmacsha256-signature', encoding: 'base64', signed: ['url', 'body'] }),
    id: [{ json: ['event_id'] }],
    type: [[{ json: ['type'] }]],
    eventTime: { from: { json: ['created_at'] }, unit: 'iso8601' },
    headers: ['square-environment', 'square-initial-delivery-timestamp', 'square-retry-number', 'square-retry-reason'],
    deadlineSeconds: 10,
    tags: [
      ['data', 'id'],
      ['data', 'object', 'payment', 'customer_id'],
      ['data', 'object', 'payment', 'order_id'],
      ['data', 'object', 'refund', 'payment_id'],
      ['data', 'object', 'subscription', 'customer_id'],
    ],
    retryHorizonHours: 24,
    redelivers: true,
  });
}
