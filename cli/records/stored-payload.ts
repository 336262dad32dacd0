import { unpackBody } from '../../lambda/core/queue/envelope.ts';
import { asOriginal } from '../../lambda/core/repair.ts';
import { inflate } from '../../lambda/identity/inflate.ts';
import type { StoredEvent } from '../aws/operator-history.ts';

export interface EventPayload extends Pick<StoredEvent, 'headers'> {
  /** The uncompressed body of the whole delivery, or the payload that its verifier decoded. */
  readonly bytes: Uint8Array;
  /** The uncompressed body, if `bytes` is a decoded payload. */
  readonly received?: Uint8Array;
  readonly itemIndex: StoredEvent['itemIndex'];
}

/** Larger than any allowed `maxBodyBytes`. */
const MAX_INFLATED_BYTES = 64 * 1024 * 1024;

/** The payload as handlers read it. */
export async function payloadOf(stored: StoredEvent): Promise<EventPayload> {
  const { body, contentEncoding, itemIndex } = stored;
  const { headers } = asOriginal(stored);
  const { rawBody, decoded } = unpackBody(stored, body.bytes);
  const inflated = await inflate(rawBody, contentEncoding, MAX_INFLATED_BYTES);
  const received = inflated.kind === 'inflated' ? inflated.bytes : rawBody;
  return { headers, itemIndex, ...(decoded === undefined ? { bytes: received } : { bytes: decoded, received }) };
}
