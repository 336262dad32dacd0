import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import { type EpochMs, toEpochSeconds } from '../../core/time.ts';
import { decodeSecret } from '../../providers/engine/secret-key.ts';
import { signDelivery } from '../../providers/engine/sign.ts';
import { standardWebhooksScheme, WHSEC } from '../../providers/engine/standard-webhooks-scheme.ts';

const scheme = standardWebhooksScheme('webhook', WHSEC);

const SIGNATURE = 'webhook-signature';

export const isSigningSecret = (secret: string): boolean => decodeSecret(scheme.secret, secret) !== undefined;

/**
 * Returns the request headers, signed according to Standard Webhooks 1.0.0. There is one signature per secret, the
 * current one first, so that a target can switch to a new secret at any time.
 *
 * `idempotency-key` and `webhook-id` both hold the outbox ID. An ID with characters that are invalid in a header is
 * replaced by its hex SHA-256. `webhook-id` is also hashed if the ID contains a period, which separates the signed
 * fields.
 *
 * @param secrets Each must pass {@link isSigningSecret}.
 * @see https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
 */
export function signRequest(
  outboxId: string,
  body: Uint8Array,
  secrets: readonly string[],
  now: EpochMs,
): Readonly<Record<string, string>> {
  const id = /^[\x21-\x2d\x2f-\x7e]+$/.test(outboxId) ? outboxId : sha256Hex(outboxId);
  const delivery = { id, timestamp: toEpochSeconds(now), body };
  const signed = secrets.map((secret) => signDelivery(scheme, secret, delivery));
  return {
    ...signed[0],
    [SIGNATURE]: signed.map((headers) => headers[SIGNATURE]).join(' '),
    'idempotency-key': /^[\x21-\x7e]+$/.test(outboxId) ? outboxId : sha256Hex(outboxId),
    'content-type': 'application/json',
    'user-agent': 'oncehook',
  };
}
