import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isRecord, setAt } from '../../lambda/providers/engine/body-path.ts';
import type { Scheme } from '../../lambda/providers/engine/scheme.ts';
import { signBody, signDelivery, type UnsignedDelivery } from '../../lambda/providers/engine/sign.ts';
import { jsonBody } from './json-body.ts';

/** A delivery as its provider would send it. */
export interface SignedDelivery {
  readonly body: Uint8Array;
  /** Lower-case names; only what authenticates. */
  readonly headers: Readonly<Record<string, string>>;
  /** Sent in place of the target's own, without the question mark; absent where the query is not signed. */
  readonly query?: string;
}

/** Signs with a source's secret, as the provider of the source does. */
export interface Signer {
  /** A note on what signing changes in the body, or `undefined` if nothing. */
  readonly rewrites: string | undefined;
  /** Whether a change of the body breaks the proof. A secret that is sent as it is proves nothing about the rest. */
  readonly provesBody: boolean;
  /**
   * @throws UserError for a body that has no place for the proof.
   * @throws UserError for a secret that is empty or cannot be decoded.
   */
  sign(secret: string, delivery: UnsignedDelivery): SignedDelivery;
}

/** A signer for a declarative scheme. */
export const createSchemeSigner = (scheme: Scheme): Signer => ({
  rewrites: wantsStamp(scheme) ? 'The timestamp and signature in the body are replaced.' : undefined,
  provesBody: scheme.kind !== 'token',
  sign(secret, delivery) {
    const body = stampBody(scheme, secret, delivery);
    return { body, headers: signDelivery(scheme, secret, { ...delivery, body }) };
  },
});

/**
 * The body with the time, and where no header has it the signature, that its scheme wants inside; the
 * same bytes for a scheme that wants neither.
 *
 * @throws UserError for a body that has no place for them.
 */
export function stampBody(scheme: Scheme, secret: string, delivery: UnsignedDelivery): Uint8Array {
  if (!wantsStamp(scheme)) return delivery.body;
  const stamps = signedStamps(scheme, secret, delivery);
  const value = jsonBody(delivery.body);
  if (!isRecord(value)) {
    throw new UserError('The body must be a JSON object, because this provider puts the timestamp in it.');
  }
  for (const { path, value: stamp } of stamps) setAt(value, path, stamp);
  return Buffer.from(stringifyJson(value));
}

/** Whether the body itself has to be changed for every sending. */
const wantsStamp = (scheme: Scheme): boolean =>
  scheme.kind !== 'token' &&
  (scheme.field !== undefined || (typeof scheme.timestamp?.from === 'object' && 'json' in scheme.timestamp.from));

function signedStamps(scheme: Scheme, secret: string, delivery: UnsignedDelivery) {
  try {
    return signBody(scheme, secret, delivery);
  } catch (error) {
    if (error instanceof RangeError) throw new UserError(`Cannot sign the body: ${error.message}`);
    throw error;
  }
}
