/**
 * Parses bodies that have not been verified yet. Some providers put the signature in the body, or sign some of its
 * fields, so anyone who knows the URL can make the receiver parse one. Three limits keep that cheap: such a scheme gets at most
 * {@link MAX_UNVERIFIED_BYTES}, JSON is parsed without preserving large integers (which would take ten times as long),
 * and a form's fields are counted before any is decoded.
 */

import { formFields } from './form.ts';
import { textAt } from './read-location.ts';

/**
 * The largest body that may be parsed before verification. Among the providers that put the signature in the body, only
 * SNS documents a size: 256 KiB of text over HTTPS, which JSON escaping can triple. The others send a few KB per event.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/large-message-payloads.html
 */
export const MAX_UNVERIFIED_BYTES = 1024 * 1024;

/**
 * Parses UTF-8 JSON, or returns `undefined`. Integers beyond 2^53 are rounded here but preserved when the event is
 * parsed, so a verifier must not rely on an unsafe integer.
 */
export function parseUnverifiedJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}

/** Returns a form's fields in order, or `undefined` if there are more than `most` or its escapes are not UTF-8. */
export function parseUnverifiedForm(text: string, most: number): readonly (readonly [string, string])[] | undefined {
  try {
    return text.split('&', most + 1).length > most ? undefined : formFields(text);
  } catch {
    return undefined;
  }
}

/**
 * Returns a reader for the individual body fields that a signature covers.
 *
 * @returns `undefined` if the body is not JSON. The reader treats a blank field, or one that is neither a string nor a
 * safe integer, as absent, so that the verified value is always the one that handlers see.
 */
export function readSignedBody(body: Uint8Array): ((path: readonly string[]) => string | undefined) | undefined {
  const parsed = parseUnverifiedJson(body);
  return parsed === undefined ? undefined : (path) => textAt({ json: path }, {}, parsed);
}
