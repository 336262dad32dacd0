import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { isRecord, valueAt } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { signAsTwilio } from '../../lambda/extensions/forward/sign-twilio.ts';
import { adyenSignature, ITEM } from '../../lambda/providers/adyen.ts';
import { setAt } from '../../lambda/providers/engine/body-path.ts';
import type { CodeScheme } from '../../lambda/providers/engine/code-scheme.ts';
import { looksLikeJson } from '../../lambda/providers/engine/form.ts';
import type { ProviderPreset } from '../../lambda/providers/engine/preset.ts';
import { decodeSecret } from '../../lambda/providers/engine/secret-key.ts';
import type { UnsignedDelivery } from '../../lambda/providers/engine/sign.ts';
import { sslcommerzSignature } from '../../lambda/providers/sslcommerz.ts';
import { jsonBody } from './json-body.ts';
import type { SignedDelivery, Signer } from './signer.ts';

/** The signer for a preset whose scheme is implemented in code, by preset name. `undefined` if it has none. */
export function codeSignerOf({ name, scheme }: ProviderPreset<CodeScheme>): Signer | undefined {
  const signer = SIGNERS.get(name);
  if (signer === undefined) return undefined;
  return {
    ...signer,
    sign(secret, delivery) {
      const key = decodeSecret(scheme.secret, secret);
      if (key !== undefined) return signer.sign(key, delivery);
      throw new UserError(`The secret is empty or not ${scheme.secret.encoding}`);
    },
  };
}

/**
 * Signs deliveries for a signature scheme that is implemented in code. The provider's preset contains only the
 * verifier. Signers live in the CLI so that they are not bundled into the Lambda functions.
 */
interface CodeSigner extends Omit<Signer, 'sign'> {
  /**
   * @param key The decoded secret.
   * @throws UserError if the body lacks the structure that holds the signature.
   */
  sign(key: Uint8Array, delivery: UnsignedDelivery): SignedDelivery;
}

const adyen: CodeSigner = {
  rewrites: 'The signatures in the body are replaced.',
  provesBody: true,
  sign: (key, { body }) => ({
    body: signItems(body, 'notificationItems', [ITEM, 'additionalData', 'hmacSignature'], (entry) =>
      adyenSignature(valueAt(entry, [ITEM]), key),
    ),
    headers: {},
  }),
};

const microsoftGraph: CodeSigner = {
  rewrites: 'The clientState in the body is replaced.',
  provesBody: false,
  sign: (key, { body }) => ({
    body: signItems(body, 'value', ['clientState'], () => Buffer.from(key).toString('utf8')),
    headers: {},
  }),
};

const postmark: CodeSigner = {
  rewrites: undefined,
  provesBody: false,
  sign: (key, { body }) => ({
    body,
    headers: { authorization: `Basic ${Buffer.from(key).toString('base64')}` },
  }),
};

/** Signs every field of the form. */
const sslcommerz: CodeSigner = {
  rewrites: 'The signature in the body is replaced.',
  provesBody: true,
  sign(password, { body }) {
    const text = Buffer.from(body).toString('utf8');
    const form = new URLSearchParams(text);
    for (const name of PROOF) form.delete(name);
    const fields = new Map(form);
    if (looksLikeJson(text) || fields.size !== form.size || !fields.has('tran_id') || !fields.has('status')) {
      throw new UserError('Cannot sign the body: it must be a form with tran_id and status, and no field twice');
    }
    form.set('verify_sign', sslcommerzSignature(fields, password));
    form.set('verify_key', [...fields.keys()].sort().join(','));
    return { body: Buffer.from(form.toString()), headers: {} };
  },
};

const PROOF = ['verify_key', 'verify_sign', 'verify_sign_sha2'];

const twilio: CodeSigner = {
  rewrites: undefined,
  provesBody: true,
  sign: (token, { body, url = '' }) => ({ body, ...signAsTwilio(token, url, body) }),
};

/**
 * Writes a signature or token into each item of the array `list` in a JSON body.
 *
 * @param field The path of the signature within an item.
 * @throws UserError unless the body has a non-empty array of objects at `list`.
 */
function signItems(
  body: Uint8Array,
  list: string,
  field: readonly string[],
  proofOf: (item: unknown) => string,
): Uint8Array {
  const value = jsonBody(body);
  const items = valueAt(value, [list]);
  if (!Array.isArray(items) || items.length === 0 || !items.every(isRecord)) {
    throw new UserError(`Cannot sign the body: it must have a non-empty array of objects in "${list}".`);
  }
  for (const item of items) setAt(item, field, proofOf(item));
  return Buffer.from(stringifyJson(value));
}

const SIGNERS: ReadonlyMap<string, CodeSigner> = new Map([
  ['adyen', adyen],
  ['microsoft-graph', microsoftGraph],
  ['postmark', postmark],
  ['sslcommerz', sslcommerz],
  ['twilio', twilio],
]);
