import { buildPreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { LinearEventType } from './event-types.ts';

/**
 * Linear webhooks.
 *
 * - Signature: HMAC-SHA256 of the body in `linear-signature`. The body's `webhookTimestamp` must be within 60 s
 *   (`@linear/sdk` 98.0.0); retries get a new one (unconfirmed).
 * - Event ID: action, type, `data.id` and `data.updatedAt`. Without them, the unsigned header `linear-delivery`, which
 *   may change on a retry.
 * - Type: `Issue.update`, then `Issue`. For `order.sequence`, return `data.updatedAt` as text.
 * - Timeout 5 s; retries after 1 minute, 1 hour and 6 hours; a failing endpoint may be disabled (all unconfirmed).
 *
 * @see https://linear.app/developers/webhooks
 */
export function linear(options: NoOptions = {}): ProviderPreset & KnownTypes<LinearEventType> {
  optionsOf('linear', options, {});
  return buildPreset({
    name: 'linear',
    scheme: hmacScheme({
      header: 'linear-signature',
      timestamp: { from: { json: ['webhookTimestamp'] }, unit: 'ms', toleranceSeconds: 60 },
    }),
    id: [
      [{ json: ['action'] }, { json: ['type'] }, { json: ['data', 'id'] }, { json: ['data', 'updatedAt'] }],
      { header: 'linear-delivery' },
    ],
    type: [[{ json: ['type'] }, { json: ['action'] }], [{ json: ['type'] }]],
    eventTime: { from: { json: ['createdAt'] }, unit: 'iso8601' },
    headers: ['linear-delivery', 'linear-event', 'linear-timestamp'],
    deadlineSeconds: 5,
    retryHorizonHours: 8,
    redelivers: true,
  });
}
