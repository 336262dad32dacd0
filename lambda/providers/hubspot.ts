import { oneOf } from '../core/options.ts';
import { hubspotIdRules } from '../upgrade/preset-id-rules.ts';
import { buildPreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, ProviderPreset } from './engine/preset.ts';
import type { Scheme } from './engine/scheme.ts';
import type { HubspotEventType } from './event-types.ts';

export interface HubspotOptions {
  /** The signature version to verify; a delivery may carry several. @default 'v3' */
  readonly signature?: 'v1' | 'v2' | 'v3';
}

/**
 * HubSpot app subscriptions (batches of up to 100) and workflow webhooks (single objects).
 *
 * - Signature v3: HMAC-SHA256 of method, URL, body and timestamp with the client secret, within 300 s
 *   (`@hubspot/api-client` 13.5.0). Set `publicUrl` on the source. If its query has percent escapes, give it whole and
 *   decoded (unconfirmed).
 * - Signatures v1 and v2: a plain SHA-256 without a timestamp. Prefer v3 where HubSpot sends it.
 * - Event ID: `portalId`, `subscriptionId`, `eventId` and `occurredAt`, because `eventId` alone may repeat. Both ends
 *   of an association, or else `objectId`, are added if present. Without one of the first four, as in a workflow, the
 *   ID is `callbackId`, or else the hash of the body or batch entry. So include a property that changes in a workflow's
 *   body.
 * - An event with a known ID is parked if its `isPrimaryAssociation` differs.
 * - Type: `subscriptionType`. An event without one gets the fixed type `'workflow'`. Order by `occurredAt`.
 * - Timeout 5 s, 10 retries over 24 hours. Workflows retry for 3 days and need a dedup window at least that long.
 *
 * @see https://developers.hubspot.com/docs/apps/legacy-apps/authentication/validating-requests
 * @see https://developers.hubspot.com/changelog/bugfix-webhook-associationchanges
 */
export function hubspot(options: HubspotOptions = {}): ProviderPreset & KnownTypes<HubspotEventType> {
  const { signature } = optionsOf('hubspot', options, { signature: oneOf('v3', 'v2', 'v1') });
  return buildPreset({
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
    earlierIdRules: hubspotIdRules(),
    fingerprint: { fields: [[['isPrimaryAssociation']]], isProof: false },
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
