import { sizeOfValue } from '../../core/encoding/attribute-size.ts';
import type { AttributeValue } from '../../core/encoding/attribute-value.ts';
import { encodeStoredValue } from '../../core/encoding/stored-value.ts';
import { rejectErrorResponse } from './error-response.ts';
import { invalidWork } from './writes.ts';

/** The size limit for a handler's result, which is stored on the inbox row for the whole dedup window. */
const MAX_RESULT_BYTES = 4096;

/**
 * Encodes a handler's result as a map. Any other value is stored under `value`, or as JSON text under `json`.
 *
 * @throws OncehookError `INVALID_WORK` if the result is too large or has no JSON form, and an ordinary error for a non-2xx
 * `Response`.
 */
export function encodeResult(result: unknown): AttributeValue | undefined {
  rejectErrorResponse(result, 'the handler');
  const stored = encodeStoredValue(result, "the handler's result", 1);
  if (stored.value === undefined && stored.json === undefined) return undefined;
  const encoded = stored.value !== undefined && 'M' in stored.value ? stored.value : { M: stored };
  const bytes = sizeOfValue(encoded);
  if (bytes > MAX_RESULT_BYTES) {
    throw invalidWork(`the handler's result is ${bytes} bytes; at most ${MAX_RESULT_BYTES} fit. Return fewer fields`);
  }
  return encoded;
}
