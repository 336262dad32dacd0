/**
 * Reads bodies that nobody has proven yet. Some providers put their proof into the body, and then whoever knows the URL can
 * make us read one. So the receiver gives a scheme that looks inside no more than {@link MAX_UNPROVEN_BYTES}; JSON is read
 * without keeping large integers, which would take ten times as long; and the fields of a form are counted before one is read.
 */

import { formFields } from './form.ts';
import { textAt } from './read-location.ts';

/**
 * Bytes of a body that may be read before it is proven. Of the providers that have their proof in it, SNS alone names a size:
 * 256 KiB of text over HTTPS, which JSON may write three times as long. One event of the others has some KB.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/large-message-payloads.html
 */
export const MAX_UNPROVEN_BYTES = 1024 * 1024;

/**
 * `undefined` for what is no JSON in UTF-8. Integers beyond 2^53 are rounded here and not where the event is read, so nothing
 * may be proven of a number that is not safe.
 */
export function unprovenJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}

/** The fields of a form in the order they came; `undefined` for more than `most`, or escapes that are not UTF-8. */
export function unprovenForm(text: string, most: number): readonly (readonly [string, string])[] | undefined {
  try {
    return text.split('&', most + 1).length > most ? undefined : formFields(text);
  } catch {
    return undefined;
  }
}

/**
 * Reads single fields of a body that is part of a proof.
 *
 * @returns `undefined` for a body that is no JSON. A field that is blank, or neither text nor a safe integer, is absent, so
 * that nothing is proven about another value than the one that is used.
 */
export function readSignedBody(body: Uint8Array): ((path: readonly string[]) => string | undefined) | undefined {
  const parsed = unprovenJson(body);
  return parsed === undefined ? undefined : (path) => textAt({ json: path }, {}, parsed);
}
