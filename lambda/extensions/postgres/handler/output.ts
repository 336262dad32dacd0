import { largestRowBytes } from '../../../core/outbox/outbox-row.ts';
import { invalidWork } from '../../../process/handler/writes.ts';
import type { Output } from '../../../process/verdict.ts';

/**
 * The limit for an event's messages: DynamoDB's 4 MB per transaction, minus room for the inbox rows.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItems.html
 */
export const MAX_MESSAGES_BYTES = 3_500_000;

/** @throws OncehookError `INVALID_WORK` for messages that DynamoDB would reject after PostgreSQL has committed. */
export function encodeOutput({ result, messages, alsoOnce, applied }: Output, warnings: ReadonlySet<string>): string {
  const bytes = messages.reduce((sum, message) => sum + largestRowBytes(message), 0);
  if (bytes > MAX_MESSAGES_BYTES) {
    throw invalidWork(`work.emit: the messages total ${bytes} bytes; the limit per event is ${MAX_MESSAGES_BYTES}`);
  }
  // PostgreSQL has already decided that the name is this event's.
  const name = alsoOnce && { ...alsoOnce, isGuess: undefined, isForever: undefined };
  const stored = {
    result,
    messages,
    alsoOnce: name,
    applied,
    warnings: warnings.size === 0 ? undefined : [...warnings],
  };
  return JSON.stringify(stored, function (this: Record<string, unknown>, key, value: unknown) {
    // `value` has already been through Buffer's toJSON.
    const original = this[key];
    return original instanceof Uint8Array ? { base64: Buffer.from(original).toString('base64') } : value;
  });
}

/**
 * Decodes a stored output. A user's field named `base64` is not mistaken for bytes, because in an attribute value it
 * holds an object, never a string.
 */
export const decodeOutput = (text: string): Output & { readonly warnings?: readonly string[] } =>
  JSON.parse(text, (_key, value) => (typeof value?.base64 === 'string' ? Buffer.from(value.base64, 'base64') : value));
