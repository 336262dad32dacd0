import { CHOSEN_TEXT, definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, NoOptions, ProviderPreset } from './engine/preset.ts';
import type { BitbucketEventType } from './event-types.ts';

/**
 * Bitbucket Cloud.
 *
 * - Signature: `sha256=<hex>` in `x-hub-signature`, HMAC-SHA256 over the body with the secret as text
 *   (second-hand, and confirmed by the documented vector). Without a secret at Bitbucket nothing is signed,
 *   and everything is refused. No timestamp is signed, so only the inbox stops a replay.
 * - The id is `x-request-uuid` with `x-hook-uuid`, the same on every attempt (second-hand). The signature
 *   does not cover them, and the body has no id: whoever holds a genuine delivery can send it again under
 *   another id.
 * - The type is `x-event-key`, such as `repo:push`; not signed either.
 * - Bodies above 256 kB are not sent at all (documented).
 * - Deadline 10 s, and two more tries after a 5xx or a time-out (both recalled, not confirmed). Because few
 *   and unconfirmed tries are none to rely on, `redelivers` is false. Three days leave room for a resend by
 *   hand.
 *
 * @see https://support.atlassian.com/bitbucket-cloud/docs/manage-webhooks/
 */
export function bitbucket(options: NoOptions = {}): ProviderPreset & KnownTypes<BitbucketEventType> {
  optionsOf('bitbucket', options, {});
  return definePreset({
    name: 'bitbucket',
    scheme: hmacScheme({
      header: 'x-hub-signature',
      format: { kind: 'prefixed', prefix: 'sha256=' },
      secret: CHOSEN_TEXT,
    }),
    id: [[{ header: 'x-request-uuid' }, { header: 'x-hook-uuid' }], { header: 'x-request-uuid' }],
    type: [[{ header: 'x-event-key' }]],
    headers: ['x-attempt-number', 'x-event-key', 'x-hook-uuid', 'x-request-uuid'],
    deadlineSeconds: 10,
    controlTypes: ['diagnostics:ping'],
    retryHorizonHours: 72,
    redelivers: false,
  });
}
