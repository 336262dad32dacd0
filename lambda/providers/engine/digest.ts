import { createHash, createHmac, type Hash, type Hmac } from 'node:crypto';
import { assertNever } from '../../core/assert-never.ts';
import type { HmacScheme, SecretHashScheme, SignatureScheme, SignedPart } from './scheme.ts';

/** The values of one delivery that can be part of the signed bytes. */
export interface SignedValues {
  /** The message ID, exactly as in the header. */
  readonly id: string | undefined;
  /** The timestamp's text, exactly as in the header. It is never parsed and reformatted. */
  readonly timestamp: string | undefined;
  /** The raw body, which is hashed without being decoded or copied. */
  readonly body: Uint8Array;
  readonly method?: string | undefined;
  /** The webhook URL as configured at the provider. */
  readonly url?: string | undefined;
  /** The text at a path of the body, for schemes that sign single fields. */
  readonly fieldAt?: ((path: readonly string[]) => string | undefined) | undefined;
}

/** A symmetric scheme: anyone who has the secret can compute the signature. */
export type DigestScheme = HmacScheme | SecretHashScheme;

const DIGEST_BYTES = { sha1: 20, sha256: 32, sha512: 64 } as const;

/**
 * Computes the signature of one delivery in the scheme's encoding, without prefix or version.
 *
 * @throws RangeError if the scheme signs an ID, timestamp, URL or field that is missing.
 */
export function computeSignature(scheme: DigestScheme, key: Uint8Array, values: SignedValues): string {
  const digest = beginDigest(scheme, key);
  for (const bytes of signedBytes(scheme, values)) digest.update(bytes);
  return digest.digest(scheme.encoding);
}

/**
 * Returns the signed parts of a delivery, in order. Strings are signed as UTF-8.
 *
 * @throws RangeError if the scheme signs an ID, timestamp, URL or field that is missing.
 */
export const signedBytes = ({ signed }: SignatureScheme, values: SignedValues): readonly (string | Uint8Array)[] =>
  signed.map((part) => bytesOf(part, values));

/** The length of this scheme's signatures, in characters. */
export function signatureLength(scheme: DigestScheme): number {
  const bytes = DIGEST_BYTES[scheme.hash];
  return scheme.encoding === 'hex' ? bytes * 2 : Math.ceil(bytes / 3) * 4;
}

function beginDigest(scheme: DigestScheme, key: Uint8Array): Hmac | Hash {
  switch (scheme.kind) {
    case 'hmac':
      return createHmac(scheme.hash, key);
    case 'secret-hash':
      return createHash(scheme.hash).update(key);
    default:
      return assertNever(scheme);
  }
}

function bytesOf(part: SignedPart, values: SignedValues): string | Uint8Array {
  if (typeof part === 'object' && 'text' in part) return part.text;
  const value = typeof part === 'object' ? values.fieldAt?.(part.json) : values[part];
  if (value !== undefined) return value;
  const name = typeof part === 'object' ? `field ${part.json.join('.')}` : part;
  throw new RangeError(`this scheme signs the ${name}, and there is none`);
}
