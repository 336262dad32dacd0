import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import { joinedIf } from './engine/event-name.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import { valueAt } from './engine/read-location.ts';
import type { ZoomEventType } from './event-types.ts';

/**
 * Zoom.
 *
 * - Signature: `v0=<hex>` in `x-zm-signature`, HMAC-SHA256 over `v0:<x-zm-request-timestamp>:<body>` with
 *   the secret token as text: Slack's scheme under other names (documented).
 * - Tolerance 300 s in both directions: Zoom names none, it is Slack's.
 * - An event has no id. Its body has the time of the event in milliseconds and whom it concerns, and a
 *   retry sends the same body (recalled, not confirmed), so its hash is the name.
 * - Order: `event_ts`, in milliseconds; no order of delivery is promised.
 * - Deadline 3 s, success is 200 or 204, retries after 5, 20 and 60 minutes more, and the endpoint is
 *   validated again every 72 h (all documented).
 * - Handshake: `endpoint.url_validation`, signed like the rest, is answered with its `plainToken` and that
 *   token's HMAC-SHA256 in hex with the secret token (documented). A token with anything but the characters of base64
 *   and base64url is refused: the HMAC of `v0:…` would be the signature of a delivery.
 *
 * @see https://developers.zoom.us/docs/api/webhooks/
 */
export function zoom(options: NoOptions = {}): ProviderPreset & KnownTypes<ZoomEventType> {
  optionsOf('zoom', options, {});
  return definePreset({
    name: 'zoom',
    scheme: hmacScheme({
      header: 'x-zm-signature',
      format: { kind: 'prefixed', prefix: 'v0=' },
      timestamp: { from: { header: 'x-zm-request-timestamp' }, unit: 's', toleranceSeconds: 300 },
      signed: [{ text: 'v0:' }, 'timestamp', { text: ':' }, 'body'],
    }),
    id: ['uuid', 'session_id'].map((name) =>
      joinedIf(hasDownload, [{ json: ['event'] }, { json: ['event_ts'] }, { json: ['payload', 'object', name] }]),
    ),
    earlierIdRules: [{ version: 2, id: [] }],
    type: [[{ json: ['event'] }]],
    eventTime: { from: { json: ['event_ts'] }, unit: 'ms' },
    headers: ['x-zm-request-timestamp', 'x-zm-trackingid'],
    deadlineSeconds: 3,
    retryHorizonHours: 2,
    redelivers: true,
    handshake: [
      {
        kind: 'prove-secret',
        mark: { at: { json: ['event'] }, is: 'endpoint.url_validation' },
        field: ['payload', 'plainToken'],
        plain: 'plainToken',
        proof: 'encryptedToken',
      },
    ],
  });
}

/** A retry may carry a new download token, so the body hash does not identify these events. */
const hasDownload = (body: unknown): boolean =>
  valueAt(body, ['download_token']) !== undefined || valueAt(body, ['event']) === 'recording.completed';
