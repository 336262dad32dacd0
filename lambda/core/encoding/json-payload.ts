import { OncehookError } from '../errors.ts';
import { stringifyJson } from './json.ts';

/**
 * Serializes a value as `JSON.stringify` does, writing a `bigint` with all its digits.
 *
 * @param path Names the value in the error message.
 * @throws OncehookError `INVALID_WORK` if the value has no JSON form, for example because it is circular.
 */
export function encodePayload(payload: unknown, path: string): string {
  let problem = `its type is ${typeof payload}`;
  try {
    const json: string | undefined = stringifyJson(payload);
    if (json !== undefined) return json;
  } catch (error) {
    problem = error instanceof Error ? error.message.replace(/\n.*/s, '') : 'toJSON failed';
  }
  throw new OncehookError('INVALID_WORK', `${path} is not JSON-serializable (${problem})`, { retryable: false });
}
