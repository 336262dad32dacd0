import { createHash, createPublicKey, type KeyObject, verify as verifyEcdsa } from 'node:crypto';
import type { DocumentRequest } from '../core/document.ts';
import { oneOf } from '../core/options.ts';
import type { EpochMs } from '../core/time.ts';
import { valueAt } from '../core/unknown-value.ts';
import { plaidIdRules } from '../upgrade/preset-id-rules.ts';
import type { CodeInput, CodeScheme, CodeVerification } from './engine/code-scheme.ts';
import { buildPreset, optionsOf } from './engine/define-preset.ts';
import { isSameText, rejected, rejectedAlthoughSigned } from './engine/match-secrets.ts';
import type { ProviderPreset } from './engine/preset.ts';
import type { SecretFormat } from './engine/scheme.ts';
import { decodeSecret } from './engine/secret-key.ts';
import { MAX_HEADER_LENGTH } from './engine/signed-headers.ts';
import { findStaleness } from './engine/signed-timestamp.ts';
import { parseUnverifiedJson } from './engine/unverified-body.ts';

export interface PlaidOptions {
  /** The Plaid environment. Keys are fetched only from its host. @default 'production' */
  readonly environment?: 'production' | 'sandbox';
}

/**
 * Plaid webhooks.
 *
 * - Signature: an ES256 JWT with the body's hash, at most 5 minutes old. Its key is fetched from Plaid and cached;
 *   expired keys are rejected.
 * - Secret: `CLIENT_ID:SECRET`, used to fetch keys.
 * - Event ID: `webhook_code` and `transfer_id`, or else the hash of a body that has a `timestamp` (plaid 47.0.0). **Any
 *   other delivery is a new event**, because different changes have equal bodies. Its handler must be idempotent.
 * - Type: `webhook_type.webhook_code`, such as `TRANSACTIONS.SYNC_UPDATES_AVAILABLE`.
 * - Timeout 10 s, retries for 24 hours, each with a new JWT (unconfirmed). Plaid retries no 4xx response except 408,
 *   425 and 429 (unconfirmed), so a delivery that gets 401 can be lost.
 *
 * @see https://plaid.com/docs/api/webhooks/webhook-verification/
 */
export function plaid(options: PlaidOptions = {}): ProviderPreset<CodeScheme> {
  const { environment } = optionsOf('plaid', options, {
    environment: oneOf('production', 'sandbox'),
  });
  const host = HOSTS[environment];
  return buildPreset({
    name: 'plaid',
    scheme: {
      kind: 'code',
      requires: [HEADER],
      leavesBodyClosed: true,
      privateKey: true,
      secret: SECRET,
      verify: (input) => verify(host, input),
    },
    id: [[{ json: ['webhook_code'] }, { json: ['transfer_id'] }]],
    unnamed: 'delivery',
    earlierIdRules: plaidIdRules(),
    type: [[{ json: ['webhook_type'] }, { json: ['webhook_code'] }]],
    eventTime: { from: { json: ['timestamp'] }, unit: 'iso8601' },
    deadlineSeconds: 10,
    controlTypes: ['ITEM.WEBHOOK_UPDATE_ACKNOWLEDGED'],
    forwardedControlTypes: ['ITEM.WEBHOOK_UPDATE_ACKNOWLEDGED'],
    retryHorizonHours: 24,
    redelivers: true,
  });
}

const HOSTS = { production: 'production.plaid.com', sandbox: 'sandbox.plaid.com' } as const;
const HEADER = 'plaid-verification';

/** Plaid's client IDs have 24 hex digits, and its secrets have 30 (unconfirmed). */
const SECRET: SecretFormat = {
  encoding: 'utf8',
  minKeyBytes: 24,
  shape: { pattern: '^[^:]+:.', description: 'CLIENT_ID:SECRET' },
};

const BASE64URL = /^[A-Za-z0-9_-]+$/;
const KEY_ID = /^[A-Za-z0-9_-]{1,64}$/;

/** The length of a 64-byte ES256 signature in base64url. */
const SIGNATURE_CHARACTERS = 86;

function verify(host: string, { request, secrets, now, toleranceSeconds, documentOf }: CodeInput): CodeVerification {
  const token = request.headers[HEADER]?.trim() ?? '';
  if (token === '') return rejected('missing_header');
  if (token.length > MAX_HEADER_LENGTH) return rejected('header_too_long');
  if (token.includes(',')) return rejected('repeated_header');
  const [head = '', claims = '', signature = '', ...more] = token.split('.');
  if (more.length > 0 || ![head, claims, signature].every((part) => BASE64URL.test(part))) {
    return rejected('malformed_signature');
  }
  const header = parseUnverifiedJson(Buffer.from(head, 'base64url'));
  const kid = valueAt(header, ['kid']);
  if (valueAt(header, ['alg']) !== 'ES256') return rejected('bad_algorithm');
  if (typeof kid !== 'string' || !KEY_ID.test(kid)) return rejected('key_not_found');
  if (signature.length !== SIGNATURE_CHARACTERS) return rejected('malformed_signature');

  // Do not fetch a key for a token that cannot belong to this body, whoever signed it.
  const claimed = parseUnverifiedJson(Buffer.from(claims, 'base64url'));
  const [iat, bodyHash] = [valueAt(claimed, ['iat']), valueAt(claimed, ['request_body_sha256'])];
  if (typeof iat !== 'number' || !Number.isSafeInteger(iat)) return rejected('bad_timestamp');
  if (typeof bodyHash !== 'string' || !isSameText(createHash('sha256').update(request.body).digest('hex'), bodyHash))
    return rejected('body_hash_mismatch');

  const signed = Buffer.from(`${head}.${claims}`);
  let isAsked = false;
  let isUsable = false;
  for (const [secretIndex, secret] of secrets.entries()) {
    const document = keyRequest(host, kid, secret);
    if (document === undefined) continue;
    isUsable = true;
    const fetched = documentOf(document);
    if (fetched === undefined) return { kind: 'document-needed', document };
    const key = fetched.kind === 'found' ? readKey(fetched.text, kid, now) : undefined;
    if (key === undefined) continue;
    isAsked = true;
    const isGenuine = verifyEcdsa(
      'sha256',
      signed,
      { key, dsaEncoding: 'ieee-p1363' },
      Buffer.from(signature, 'base64url'),
    );
    if (!isGenuine) continue;
    const staleness = findStaleness({ unit: 's', toleranceSeconds: 300 }, iat, now, toleranceSeconds);
    return staleness === undefined ? { kind: 'verified', secretIndex } : rejectedAlthoughSigned(staleness);
  }
  if (!isUsable) return rejected('no_usable_secret');
  return rejected(isAsked ? 'signature_mismatch' : 'key_not_found');
}

/** Builds the request for a verification key, or returns `undefined` if the secret is not `CLIENT_ID:SECRET`. */
function keyRequest(host: string, kid: string, secret: string): DocumentRequest | undefined {
  const at = secret.indexOf(':');
  if (decodeSecret(SECRET, secret) === undefined || at < 1 || at === secret.length - 1) return undefined;
  const credentials = { client_id: secret.slice(0, at), secret: secret.slice(at + 1) };
  const askedBy = createHash('sha256').update(secret).digest('hex').slice(0, 16);
  return {
    url: `https://${host}/webhook_verification_key/get`,
    hosts: [host],
    json: JSON.stringify({ ...credentials, key_id: kid }),
    name: `${host} ${kid} ${askedBy}`,
  };
}

function readKey(text: string, kid: string, now: EpochMs): KeyObject | undefined {
  const jwk = valueAt(parseUnverifiedJson(Buffer.from(text)), ['key']);
  const [x, y, expiredAt] = [valueAt(jwk, ['x']), valueAt(jwk, ['y']), valueAt(jwk, ['expired_at'])];
  const isExpired = typeof expiredAt === 'number' && expiredAt * 1000 <= now;
  const isEs256 = valueAt(jwk, ['kty']) === 'EC' && valueAt(jwk, ['crv']) === 'P-256' && valueAt(jwk, ['kid']) === kid;
  if (!isEs256 || isExpired || typeof x !== 'string' || typeof y !== 'string') return undefined;
  try {
    return createPublicKey({ key: { kty: 'EC', crv: 'P-256', x, y }, format: 'jwk' });
  } catch {
    return undefined;
  }
}
