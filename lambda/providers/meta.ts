import { optional, textOf } from '../core/options.ts';
import { definePreset, hmacScheme, optionsOf } from './engine/define-preset.ts';
import { messageId, messagingTypes, splitEntries, withoutEntry } from './engine/meta-entries.ts';
import type { KnownTypes, Location, ProviderPreset } from './engine/preset.ts';
import type { MetaEventType } from './event-types.ts';

export interface MetaOptions {
  /**
   * SHA-256 in hex of the verify token that is typed in at Meta. It lets Meta register this endpoint;
   * choose a token that nobody can guess, because its hash is in the code. Without it a GET is answered
   * 405.
   */
  readonly verifyTokenSha256?: string;
}

const MESSAGES = ['value', 'messages'];
const STATUSES = ['value', 'statuses'];

/** Message and status, with further fields that tell it from others. */
const status = (...more: readonly string[]): readonly Location[] =>
  ['id', 'status', ...more].map((path) => ({ json: [...STATUSES, '0', ...path.split('.')] }));

/**
 * Meta: WhatsApp, and other Graph API subscriptions that send `entry[].changes[]`. Messenger and Instagram
 * messaging, which send `entry[].messaging[]`, are not covered.
 *
 * - Signature: `sha256=<hex>` in `x-hub-signature-256`, HMAC-SHA256 over the body with the app secret as
 *   text (documented). Bodies have escapes such as `\/` that another writer of JSON would lose
 *   (second-hand). No timestamp is signed, so only the inbox stops a replay.
 * - One request carries up to 1,000 changes, and how they are grouped is not promised (documented), so each
 *   message and each status is an event of its own: `entry[].changes[]` with that one alone in its array. A
 *   message is named by its id, a status by message id and status; any other change by the hash of the
 *   delivery and its place.
 * - Of a message to a group each member sends a status (second-hand), and of an order each try to pay has one (documented):
 *   member and transaction are then in the name too.
 * - Type: `field` with the message's type or the status, such as `messages.text` and `messages.delivered`;
 *   then `field` alone.
 * - Statuses arrive out of order (second-hand); their `timestamp` has whole seconds.
 * - Neither deadline nor order is promised. Retries thin out over 36 h (documented for the Graph API), over
 *   7 days for WhatsApp (second-hand); the longer counts.
 * - Handshake: a GET with `hub.mode=subscribe`, `hub.verify_token` and `hub.challenge`, not signed, is
 *   answered with the challenge as text where the token's hash is the one of the option (documented); with
 *   another token 401, never 403.
 *
 * @see https://developers.facebook.com/docs/graph-api/webhooks/getting-started
 * @see https://developers.facebook.com/docs/whatsapp/cloud-api/payments-api/payments-in/pg
 */
export function meta(options: MetaOptions = {}): ProviderPreset & KnownTypes<MetaEventType> {
  const hash = textOf('64 hex digits: the hash of the token, never the token itself', (text) =>
    /^[0-9a-f]{64}$/i.test(text) ? text.toLowerCase() : undefined,
  );
  const { verifyTokenSha256 } = optionsOf('meta', options, {
    verifyTokenSha256: optional({ ...hash, isPrivate: true }),
  });
  return definePreset({
    name: 'meta',
    scheme: hmacScheme({ header: 'x-hub-signature-256', format: { kind: 'prefixed', prefix: 'sha256=' } }),
    batch: ['entry'],
    split: splitEntries,
    explode: [MESSAGES, STATUSES],
    id: [
      { json: [...MESSAGES, '0', 'id'] },
      status('recipient_participant_id'),
      status('recipient_participant_user_id'),
      status('payment.transaction.id', 'payment.transaction.status'),
      status(),
      { derive: messageId },
    ],
    earlierIdRules: [
      { version: 1, id: [{ json: [...MESSAGES, '0', 'id'] }, status()], body: withoutEntry },
      { version: 2, body: withoutEntry },
    ],
    classify: messagingTypes,
    type: [
      [{ json: ['field'] }, { json: [...MESSAGES, '0', 'type'] }],
      [{ json: ['field'] }, { json: [...STATUSES, '0', 'status'] }],
      [{ json: ['field'] }],
    ],
    eventTime: {
      from: [{ json: [...MESSAGES, '0', 'timestamp'] }, { json: [...STATUSES, '0', 'timestamp'] }],
      unit: 's',
    },
    retryHorizonHours: 168,
    redelivers: true,
    ...(verifyTokenSha256 === undefined
      ? {}
      : {
          handshake: [
            {
              kind: 'echo-query',
              method: 'GET',
              parameter: 'hub.challenge',
              where: { 'hub.mode': 'subscribe' },
              token: { parameter: 'hub.verify_token', sha256: verifyTokenSha256 },
            } as const,
          ],
        }),
  });
}
