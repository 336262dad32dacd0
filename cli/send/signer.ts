import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { isRecord } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { setAt } from '../../lambda/providers/engine/body-path.ts';
import type { Scheme } from '../../lambda/providers/engine/scheme.ts';
import { signBody, signDelivery, type UnsignedDelivery } from '../../lambda/providers/engine/sign.ts';
import { jsonBody } from './json-body.ts';

/** A delivery as its provider would send it. */
export interface SignedDelivery {
  readonly body: Uint8Array;
  /** Only the authentication headers, with lowercase names. */
  readonly headers: Readonly<Record<string, string>>;
  /**
   * The query string that replaces the target URL's, without the question mark. Absent if the scheme does not sign it.
   */
  readonly query?: string;
}

/** Signs a delivery with a source's secret, as the source's provider would. */
export interface Signer {
  /** A note on what signing changes in the body, or `undefined` if nothing. */
  readonly rewrites: string | undefined;
  /**
   * Whether changing the body invalidates the signature. It is false for a plain token, which does not cover the body.
   */
  readonly provesBody: boolean;
  /**
   * @throws UserError if the body lacks the structure that holds the signature, or if the secret is empty or cannot be
   * decoded.
   */
  sign(secret: string, delivery: UnsignedDelivery): SignedDelivery;
}

/** A signer for a declarative scheme. */
export const createSchemeSigner = (scheme: Scheme): Signer => ({
  rewrites: wantsStamp(scheme) ? 'The timestamp and signature in the body are replaced.' : undefined,
  provesBody: scheme.kind !== 'token',
  sign(secret, delivery) {
    const body = stampBody(scheme, secret, delivery);
    return { body, headers: explained(() => signDelivery(scheme, secret, { ...delivery, body })) };
  },
});

/**
 * Writes the timestamp and signature into the body, for schemes that carry them there. For other schemes, it returns
 * the body unchanged.
 *
 * @throws UserError if the body lacks the structure that holds them.
 */
export function stampBody(scheme: Scheme, secret: string, delivery: UnsignedDelivery): Uint8Array {
  if (!wantsStamp(scheme)) return delivery.body;
  const stamps = explained(() => signBody(scheme, secret, delivery));
  const value = jsonBody(delivery.body);
  if (!isRecord(value)) {
    throw new UserError('The body must be a JSON object, because this provider puts the timestamp in it.');
  }
  for (const { path, value: stamp } of stamps) setAt(value, path, stamp);
  return Buffer.from(stringifyJson(value));
}

/** Whether the scheme puts a timestamp or signature in the body, which then changes with every request. */
const wantsStamp = (scheme: Scheme): boolean =>
  scheme.kind !== 'token' &&
  (scheme.field !== undefined || (typeof scheme.timestamp?.from === 'object' && 'json' in scheme.timestamp.from));

/** Reports a signed value that the delivery lacks as the user's mistake. */
function explained<Result>(sign: () => Result): Result {
  try {
    return sign();
  } catch (error) {
    if (error instanceof RangeError) throw new UserError(`Cannot sign the body: ${error.message}`);
    throw error;
  }
}
