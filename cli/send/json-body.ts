import { isUtf8 } from 'node:buffer';
import { parseJson } from '../../lambda/core/encoding/json.ts';
import { oneLine } from '../../lambda/core/user-error.ts';

/** Parses a body as the receiver does. Returns `undefined` unless it is UTF-8 JSON. */
export function jsonBody(bytes: Uint8Array): unknown {
  try {
    return parseJson(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}

/** Why the bytes are not JSON, with the parser's position. Completes "The file …". */
export function describeInvalidJson(bytes: Uint8Array): string {
  if (!isUtf8(bytes) || bytes.includes(0)) return 'is not UTF-8 text';
  try {
    JSON.parse(new TextDecoder().decode(bytes));
    return "is not in the provider's format";
  } catch (error) {
    return `is not valid JSON: ${oneLine(error)}`;
  }
}
