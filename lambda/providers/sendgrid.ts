import { buildPreset, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { SendgridEventType } from './event-types.ts';

/**
 * SendGrid's signed Event Webhook. Each element of the array is an event.
 *
 * - Signature: ECDSA P-256 of timestamp and body (`@sendgrid/eventwebhook` 8.0.0). Any age is accepted unless the
 *   source sets `toleranceSeconds`.
 * - Secret: the verification key in base64, without PEM lines.
 * - Event ID: `sg_event_id`. Unsubscribes may lack it (sendgrid/docs#2862) and then have the hash of their content.
 * - Type: `event`.
 * - SendGrid posts every 30 s or at 768 kB, and retries for 24 hours.
 *
 * @see https://www.twilio.com/docs/sendgrid/for-developers/tracking-events/getting-started-event-webhook-security-features
 */
export function sendgrid(options: NoOptions = {}): ProviderPreset & KnownTypes<SendgridEventType> {
  optionsOf('sendgrid', options, {});
  return buildPreset({
    name: 'sendgrid',
    scheme: {
      kind: 'public-key',
      header: 'x-twilio-email-event-webhook-signature',
      format: { kind: 'bare' },
      encoding: 'base64',
      timestamp: { from: { header: 'x-twilio-email-event-webhook-timestamp' }, unit: 's' },
      signed: ['timestamp', 'body'],
      secret: { encoding: 'base64', minKeyBytes: 59, publicKey: 'ecdsa-p256' },
    },
    batch: [],
    id: [{ json: ['sg_event_id'] }],
    type: [[{ json: ['event'] }]],
    eventTime: { from: { json: ['timestamp'] }, unit: 's' },
    headers: ['x-twilio-email-event-webhook-timestamp'],
    retryHorizonHours: 24,
    redelivers: true,
  });
}
