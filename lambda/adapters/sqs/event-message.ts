import { MAX_MESSAGE_BYTES } from '../../contract.ts';
import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import { objectPrefixOf } from '../../core/inbox/tenant-keys.ts';
import type { BodyStore } from '../../core/ports.ts';
import { asReceived, type Envelope, isStored, type StoredBody } from '../../core/queue/envelope.ts';
import { encodeEnvelope } from '../../core/queue/envelope-codec.ts';
import { toMessageBody } from './message-body.ts';

/**
 * Space reserved in every message for the fields that postponing, forcing or parking adds, so that those never have to
 * move the body to S3. An error's name and message have up to 300 characters each, of at most 6 bytes.
 */
const ROOM_FOR_LATER_FIELDS = 5 * 1024;

/** The size limit for a message with an inline body, before any later fields are added. */
export const MAX_INLINE_MESSAGE_BYTES = MAX_MESSAGE_BYTES - ROOM_FOR_LATER_FIELDS;

/**
 * The largest batch body that is inlined in the message of each of its events. A larger batch is stored once in S3, so
 * that the cost per event does not grow with the size of the batch.
 */
export const MAX_INLINE_LIST_BYTES = 10 * 1024;

/**
 * Creates a function that encodes an envelope as a message body. The function rejects with OncehookError
 * `QUEUE_UNAVAILABLE` if a body cannot be stored.
 *
 * @param bodies Stores a body that is too large to inline, and the message then holds its location. Omit it if the
 * events come from messages, because a body that was inline before always fits again.
 */
export function createEventMessages(bodies: Pick<BodyStore, 'put'> | undefined) {
  /** Keyed by the byte array, which all events of a delivery share, so that the body is hashed and stored only once. */
  const puts = new WeakMap<Uint8Array, Promise<StoredBody>>();

  function store(source: string, bytes: Uint8Array, into: Pick<BodyStore, 'put'>): Promise<StoredBody> {
    const known = puts.get(bytes);
    if (known !== undefined) return known;
    const put = into.put(`${objectPrefixOf(source)}/${sha256Hex(bytes)}`, bytes);
    puts.set(bytes, put);
    put.catch(() => puts.delete(bytes));
    return put;
  }

  return async (envelope: Envelope): Promise<string> => {
    const encode = (body: Envelope['body']): string => toMessageBody(encodeEnvelope({ ...envelope, body }));
    const { source, body } = envelope;
    if (bodies === undefined || isStored(body) || fits(envelope, body.bytes)) return encode(body);
    return encode({ kind: 'stored', ...(await store(source, body.bytes, bodies)) });
  };
}

function fits(envelope: Envelope, { length }: Uint8Array): boolean {
  // Checking the length first avoids encoding most oversized bodies.
  const most = envelope.itemIndex === undefined ? MAX_INLINE_MESSAGE_BYTES : MAX_INLINE_LIST_BYTES;
  return length <= most && inlineBytes(envelope) <= MAX_INLINE_MESSAGE_BYTES;
}

const inlineBytes = (envelope: Envelope): number =>
  Buffer.byteLength(toMessageBody(encodeEnvelope(asReceived(envelope))));
