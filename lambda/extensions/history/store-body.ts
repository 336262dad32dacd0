/** Stores an event's body: in its record's item if it is small, and separately if it is large or shared by a batch. */

import { constants, gzipSync } from 'node:zlib';
import { sha256Hex, withoutDigest } from '../../core/inbox/inbox-key.ts';
import { objectPrefixOf } from '../../core/inbox/tenant-keys.ts';
import type { BodyStore, Clock } from '../../core/ports.ts';
import { type Envelope, isStored, unpackBody } from '../../core/queue/envelope.ts';
import { days, plus } from '../../core/time.ts';
import type { HistoryBodies } from './adapters/history-bodies.ts';
import type { StoredPayload } from './adapters/history-item.ts';
import type { HistoryChange } from './records/history-change.ts';
import type { HistoryDays, HistoryRecord } from './records/history-record.ts';

export interface StoreBodyDeps {
  readonly historyBodies: Pick<HistoryBodies, 'put'>;
  /** Bodies that queue messages point to. */
  readonly bodies: Pick<BodyStore, 'get'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly bucket: string;
  readonly days: HistoryDays;
}

export type StoredBodyFields = Pick<HistoryRecord, 'bodyHash' | 'bodyId'> & Pick<StoredPayload, 'gzipped'>;

/** Above this compressed size, an S3 object with its bookkeeping costs less than DynamoDB write units. */
export const MAX_ITEM_BODY_BYTES = 16 * 1024;

/** A larger body rarely fits an item, so it is compressed only when it must be stored, and for speed instead of size. */
const LARGE_BODY_BYTES = 256 * 1024;

const compressed = /* @__PURE__ */ new WeakMap<Uint8Array, Uint8Array>();

function compress(bytes: Uint8Array): Uint8Array {
  const level = bytes.length > LARGE_BODY_BYTES ? constants.Z_BEST_SPEED : constants.Z_DEFAULT_COMPRESSION;
  return compressed.getOrInsertComputed(bytes, () => gzipSync(bytes, { level }));
}

const isSmall = (bytes: Uint8Array): boolean =>
  bytes.length <= MAX_ITEM_BODY_BYTES || compress(bytes).length <= MAX_ITEM_BODY_BYTES;

/** Whether the body is known to go into its record's item, so that the record's condition also covers the body. */
export const fitsItem = ({ body, itemIndex }: Envelope): boolean =>
  itemIndex === undefined && !isStored(body) && body.bytes.length <= LARGE_BODY_BYTES && isSmall(body.bytes);

/** How a record refers to a body that is stored separately. @param hash The SHA-256 of the raw body. */
export function referenceTo(
  { source, eventId, itemIndex, receivedAt }: Envelope,
  hash: string,
): { readonly bodyHash: string; readonly bodyId: string } {
  // A single event never shares its body with an identical one, so that each can be erased separately. It keeps its
  // body when it moves to a second ID, because a copy without a record could not be erased.
  const name = itemIndex === undefined ? sha256Hex(`${hash}${withoutDigest(eventId)}`) : hash;
  return { bodyHash: shorten(hash), bodyId: `${objectPrefixOf(source)}/${receivedAt}-${name}` };
}

const shorten = (hash: string): string => hash.slice(0, 16);

/** @returns `undefined` if the body no longer exists or has been erased. */
export async function storeBody(
  deps: StoreBodyDeps,
  { envelope, claimedHash }: HistoryChange,
): Promise<StoredBodyFields | undefined> {
  const { body, itemIndex } = envelope;
  const bytes = isStored(body) ? await deps.bodies.get(body) : body.bytes;
  if (bytes === undefined) return undefined;
  const hash = claimedHash ?? sha256Hex(unpackBody(envelope, bytes).rawBody);
  const gzipped = compress(bytes);
  const isLarge = !isSmall(bytes);
  if (!isLarge && itemIndex === undefined) return { bodyHash: shorten(hash), gzipped };

  const reference = referenceTo(envelope, hash);
  const checkAt = plus(deps.clock.now(), days(deps.days === 'forever' ? 365 : deps.days + 1));
  const isPut = await deps.historyBodies.put(reference.bodyId, gzipped, isLarge ? deps.bucket : undefined, checkAt);
  return isPut ? { ...reference, gzipped: undefined } : undefined;
}
