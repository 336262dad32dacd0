import { pathsUnder } from './engine/body-path.ts';
import { buildPreset, optionsOf, USER_CHOSEN_SECRET } from './engine/define-preset.ts';
import type { NoOptions, ProviderPreset } from './engine/preset.ts';
import { standardWebhooksScheme } from './engine/standard-webhooks-scheme.ts';
import type { BodiesByType, TypedBodies } from './engine/typed-bodies.ts';

/**
 * Polar webhooks in the raw format. With the SDK's union of payloads as `Event`, each key of `on` selects the type of
 * `event.body`.
 *
 * - Signature: Standard Webhooks, within 300 s (`@polar-sh/sdk` 1.0.1).
 * - Secret: as Polar shows it. Polar decodes secrets generated since 8 September 2026 as base64, and uses others as
 *   text. Like the SDK, the preset accepts both.
 * - Event ID: `webhook-id`.
 * - Fields are in snake case, as sent. The verifier of SDK 0.x converted them to camel case.
 * - Timeout 10 s, and 10 attempts within about an hour. Polar disables an endpoint after 10 failed events in a row.
 *
 * @see https://github.com/polarsource/polar/pull/14117
 */
export function polar<Event extends { readonly type: string } = never>(
  options: NoOptions = {},
): ProviderPreset & TypedBodies<BodiesByType<Event>> {
  optionsOf('polar', options, {});
  return buildPreset({
    name: 'polar',
    scheme: standardWebhooksScheme('webhook', { ...USER_CHOSEN_SECRET, alsoBase64: true }),
    id: [{ header: 'webhook-id' }],
    type: [[{ json: ['type'] }]],
    eventTime: { from: { json: ['timestamp'] }, unit: 'iso8601' },
    secretFields: [['data', 'client_secret']],
    headers: ['webhook-id', 'webhook-timestamp', 'webhook-api-version'],
    tags: pathsUnder(
      'data',
      'customer_id customer.external_id external_customer_id external_id id subscription_id order_id checkout_id',
    ),
    deadlineSeconds: 10,
    retryHorizonHours: 2,
    redelivers: true,
  });
}
