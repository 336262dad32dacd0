import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { IntercomEventType } from './event-types.ts';

/**
 * Intercom.
 *
 * - Signature: `sha1=<hex>` in `x-hub-signature`, HMAC-SHA1 over the body with the app's client secret as
 *   text (second-hand, from several sources). SHA-1 is enough inside an HMAC. No timestamp is signed.
 * - `id`, `notif_…`, names the notification (that it stays on a retry is recalled, not confirmed); `topic`
 *   is the type.
 * - Order is not promised; `created_at`, whole seconds, is to be used (documented).
 * - Deadline 5 s, and slower than 500 ms costs priority; success is 200; failures are sent again, how often
 *   is not said; 1,000 errors in a row pause the endpoint (all documented). A day is assumed.
 *
 * @see https://developers.intercom.com/docs/webhooks
 */
export function intercom(options: NoOptions = {}): ProviderPreset & KnownTypes<IntercomEventType> {
  optionsOf('intercom', options, {});
  return definePreset({
    name: 'intercom',
    scheme: hmacScheme({ hash: 'sha1', header: 'x-hub-signature', format: { kind: 'prefixed', prefix: 'sha1=' } }),
    id: [{ json: ['id'] }],
    type: [[{ json: ['topic'] }]],
    eventTime: { from: { json: ['created_at'] }, unit: 's' },
    deadlineSeconds: 5,
    controlTypes: ['ping'],
    retryHorizonHours: 24,
    redelivers: true,
  });
}
