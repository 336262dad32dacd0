import { oneOf } from '../core/options.ts';
import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, ProviderPreset } from './engine/preset.ts';
import type { Scheme } from './engine/scheme.ts';
import type { HubspotEventType } from './event-types.ts';

export interface HubspotOptions {
  /** Which of the signatures is checked; a delivery may have several. @default 'v3' */
  readonly signature?: 'v1' | 'v2' | 'v3';
}

/**
 * HubSpot.
 *
 * - v3: bare base64 in `x-hubspot-signature-v3`, HMAC-SHA256 over
 *   `<method><URL><body><x-hubspot-request-timestamp>` with the client secret as text, 300 s (read in the
 *   official SDK, @hubspot/api-client 13.5.0; its limit is into the past, here it is both). Set `publicUrl`
 *   on the source. HubSpot signs a URL in which some percent escapes are decoded (second-hand), so one with
 *   escapes in its query is to be given whole and decoded.
 * - v1 and v2: hex in `x-hubspot-signature`, the plain SHA-256 of secret and body, or of secret, method,
 *   URL and body (documented vectors in the same SDK). No time is signed. Whoever sees one can append bytes
 *   after it, beginning with padding that is no JSON, so nothing comes of it here. Classic subscriptions
 *   send v1 (documented); take v3 where there is one.
 * - A batch: an array of up to 100 events (documented). An `eventId` alone may repeat (recalled, not
 *   confirmed), so an event is named by portal, subscription, `eventId`, `occurredAt` and object. A new association is told
 *   of from both its ends (documented), so both are in its name. `attemptNumber` grows with each retry and is not.
 * - Type: `subscriptionType`, such as `contact.creation`. Order: `occurredAt`, milliseconds; not promised.
 * - Deadline 5 s a batch, up to 10 retries over 24 h (documented).
 *
 * @see https://developers.hubspot.com/docs/apps/legacy-apps/authentication/validating-requests
 * @see https://developers.hubspot.com/changelog/bugfix-webhook-associationchanges
 */
export function hubspot(options: HubspotOptions = {}): ProviderPreset & KnownTypes<HubspotEventType> {
  const { signature } = optionsOf('hubspot', options, { signature: oneOf('v3', 'v2', 'v1') });
  return definePreset({
    name: 'hubspot',
    scheme: schemeOf(signature),
    batch: [],
    optionalBatch: true,
    id: [
      [...EVENT, { json: ['fromObjectId'] }, { json: ['toObjectId'] }],
      [...EVENT, { json: ['objectId'] }],
      EVENT,
      { json: ['callbackId'] },
    ],
    earlierIdRules: [{ version: 1, id: [[...EVENT, { json: ['objectId'] }], EVENT] }],
    type: [[{ json: ['subscriptionType'] }]],
    defaultType: 'workflow',
    eventTime: { from: { json: ['occurredAt'] }, unit: 'ms' },
    headers: ['x-hubspot-request-timestamp', 'x-hubspot-signature-version'],
    deadlineSeconds: 5,
    retryHorizonHours: 24,
    redelivers: true,
  });
}

const EVENT = [{ json: ['portalId'] }, { json: ['subscriptionId'] }, { json: ['eventId'] }, { json: ['occurredAt'] }];

function schemeOf(version: 'v1' | 'v2' | 'v3'): Scheme {
  if (version === 'v3') {
    return hmacScheme({
      header: 'x-hubspot-signature-v3',
      encoding: 'base64',
      timestamp: { from: { header: 'x-hubspot-request-timestamp' }, unit: 'ms', toleranceSeconds: 300 },
      signed: ['method', 'url', 'body', 'timestamp'],
    });
  }
  const signed = version === 'v1' ? (['body'] as const) : (['method', 'url', 'body'] as const);
  return { ...hmacScheme({ header: 'x-hubspot-signature', signed }), kind: 'secret-hash', hash: 'sha256' };
}
