import { definePreset, hmacScheme, MADE_TEXT, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { PaddleEventType } from './event-types.ts';

/**
 * Paddle Billing.
 *
 * - Signature: `ts=<seconds>;h1=<hex>` in `paddle-signature`, HMAC-SHA256 over `<ts>:<body>` with the
 *   destination's secret as text (read in the official SDK, @paddle/paddle-node-sdk 3.10.0). While a secret
 *   is rotated there are several `h1` (second-hand). All are tried; the SDK keeps the last alone and
 *   refuses such a header.
 * - Tolerance 5 s into the past, Paddle's own default (read in the SDK). A cold start or a clock that is a
 *   little off takes that long, so set a longer `toleranceSeconds` on the source, such as 300. 300 s into
 *   the future.
 * - `event_id` names the event; a replay by hand is another notification of the same event (recalled, not
 *   confirmed). `occurred_at`, with microseconds, tells older state.
 * - Deadline 5 s, success is 200, 60 retries over 3 days for live accounts (all documented).
 *
 * @see https://developer.paddle.com/webhooks/signature-verification
 */
export function paddle(options: NoOptions = {}): ProviderPreset & KnownTypes<PaddleEventType> {
  optionsOf('paddle', options, {});
  return definePreset({
    name: 'paddle',
    scheme: hmacScheme({
      header: 'paddle-signature',
      format: { kind: 'pairs', separator: ';', signatureKey: 'h1', timestampKey: 'ts' },
      timestamp: { from: 'signature', unit: 's', toleranceSeconds: { past: 5, future: 300 } },
      signed: ['timestamp', { text: ':' }, 'body'],
      secret: {
        ...MADE_TEXT,
        shape: { pattern: '^pdl_ntfset_', description: 'an endpoint secret key that starts with pdl_ntfset_' },
      },
    }),
    id: [{ json: ['event_id'] }],
    type: [[{ json: ['event_type'] }]],
    eventTime: { from: { json: ['occurred_at'] }, unit: 'iso8601' },
    deadlineSeconds: 5,
    tags: [
      ['data', 'customer_id'],
      ['data', 'id'],
      ['data', 'subscription_id'],
      ['data', 'transaction_id'],
    ],
    retryHorizonHours: 72,
    redelivers: true,
  });
}
