import { MAX_MESSAGE_BYTES } from '../../contract.ts';
import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import type { BodyStore } from '../../core/ports.ts';
import { asReceived, type Envelope, isStored, type StoredBody } from '../../core/queue/envelope.ts';
import { encodeEnvelope } from '../../core/queue/envelope-codec.ts';
import { toMessageBody } from './message-body.ts';

/**
 * Left free in every message: who postpones, forces or parks the event writes more into it, and must not have to store
 * its body for that. An error's name and message have 300 characters each, of at most 6 bytes.
 */
const ROOM_FOR_LATER_FIELDS = 5 * 1024;

/** Longest message with a body in it, without what is written later. */
export const MAX_INLINE_MESSAGE_BYTES = MAX_MESSAGE_BYTES - ROOM_FOR_LATER_FIELDS;

/**
 * Most bytes of a list of events that the message of each of them has in it: each is sent, read and parsed with all of
 * them. A longer list is stored once, and so an event costs the same however many there are.
 */
export const MAX_INLINE_LIST_BYTES = 10 * 1024;

/**
 * Makes messages of events.
 *
 * @param bodies Where a body goes that does not belong into a message; the message says where. Absent where events come
 * out of messages, because whatever was written later, there is room for the body that was in one.
 * @returns rejects with OncehookError `QUEUE_UNAVAILABLE` when the store did not take the body.
 */
export function createEventMessages(bodies: Pick<BodyStore, 'put'> | undefined) {
  /** By the bytes themselves: the events of a delivery share them, and they are hashed and stored once. */
  const puts = new WeakMap<Uint8Array, Promise<StoredBody>>();

  function store(source: string, bytes: Uint8Array, into: Pick<BodyStore, 'put'>): Promise<StoredBody> {
    const known = puts.get(bytes);
    if (known !== undefined) return known;
    const put = into.put(`${source}/${sha256Hex(bytes)}`, bytes);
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
  // Most bodies that are too large are known by their length, and need not be encoded to be measured.
  const most = envelope.itemIndex === undefined ? MAX_INLINE_MESSAGE_BYTES : MAX_INLINE_LIST_BYTES;
  return length <= most && inlineBytes(envelope) <= MAX_INLINE_MESSAGE_BYTES;
}

const inlineBytes = (envelope: Envelope): number =>
  Buffer.byteLength(toMessageBody(encodeEnvelope(asReceived(envelope))));
