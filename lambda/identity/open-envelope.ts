/**
 * Opens an envelope: fetches and parses its delivery, and extracts the envelope's event.
 *
 * Thousands of events may share one delivery. Their messages cannot carry only their own entry, because a handler may
 * read `rawBody`, which is the whole delivery. So each worker caches the deliveries that it fetched most recently. The
 * events of a batch are adjacent in the queue, so a worker reads the body once instead of once per event.
 */

import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { sha256Hex } from '../core/inbox/inbox-key.ts';
import type { BodyStore } from '../core/ports.ts';
import { type Envelope, fromEnvelope, isStored, type UnpackedBody, unpackBody } from '../core/queue/envelope.ts';
import { encodedType } from '../core/queue/envelope-codec.ts';
import { typesAt } from '../providers/engine/read-location.ts';
import { hashesUrl, needsUpgrade, upgradeEnvelope } from '../upgrade/envelope.ts';
import { receiptIn } from './event-id.ts';
import { type IdentifiedDelivery, identify } from './identify.ts';
import { inflate } from './inflate.ts';
import { parseBody } from './parse-body.ts';
import { withTraits } from './second-event.ts';

export type Opened =
  | { readonly kind: 'event'; readonly event: InboundEvent }
  /** A batch that was queued as one message, identified with the source's current configuration. */
  | IdentifiedDelivery
  | { readonly kind: 'body-gone' | 'malformed' };

export interface OpenEnvelope {
  (source: Source, envelope: Envelope): Promise<Opened>;
  /** Identifies the envelope's whole delivery with the source's current configuration. */
  identify(source: Source, envelope: Envelope): Promise<Opened>;
  /**
   * Re-identifies an envelope that has an outdated ID, and returns any other unchanged.
   *
   * @throws OncehookError `QUEUE_UNAVAILABLE`
   */
  upgrade<E extends Envelope>(source: Source, envelope: E): Promise<E>;
}

/**
 * The cache size. It is more than one because batches from several senders interleave in the queue, and small because
 * the largest delivery takes about 30 MB once parsed.
 */
const REMEMBERED_DELIVERIES = 3;

/** A decompression limit that is higher than any valid `maxBodyBytes`. */
const MAX_BYTES = 64 * 1024 * 1024;

interface Delivery extends UnpackedBody {
  readonly bodyHash: string;
  /** The decompressed body. */
  readonly plainBytes: Uint8Array;
  /** The parsed entries. Absent until the first one is needed. */
  events?: readonly unknown[];
  /** Caches the re-identified events for the envelopes that came from one request. */
  upgraded?: { readonly request: string; readonly opened: Opened };
}

export function createOpenEnvelope(bodies: Pick<BodyStore, 'get'>): OpenEnvelope {
  const remembered = new Map<string, Delivery>();

  async function deliveryOf(source: Source, envelope: Envelope): Promise<Delivery | 'body-gone' | 'malformed'> {
    const { body, contentEncoding = '' } = envelope;
    if (!isStored(body)) return read(envelope, body.bytes);
    const name = `${source.name} ${contentEncoding} ${body.bucket} ${body.key}`;
    let delivery = remembered.get(name);
    if (delivery === undefined) {
      const rawBody = await bodies.get(body);
      if (rawBody === undefined) return 'body-gone';
      const fetched = await read(envelope, rawBody);
      if (fetched === 'malformed') return fetched;
      delivery = fetched;
    }
    // Reinserting the entry makes the map evict the least recently used delivery first.
    remembered.delete(name);
    remembered.set(name, delivery);
    for (const oldest of [...remembered.keys()].slice(0, -REMEMBERED_DELIVERIES)) remembered.delete(oldest);
    return delivery;
  }

  async function identifyNow(source: Source, envelope: Envelope): Promise<Opened> {
    const delivery = await deliveryOf(source, envelope);
    if (typeof delivery === 'string') return { kind: delivery };
    const request = JSON.stringify([envelope.receivedAt, envelope.headers]);
    if (delivery.upgraded?.request !== request) {
      delivery.upgraded = { request, opened: identifyAgain(source, envelope, delivery, true) };
    }
    return delivery.upgraded.opened;
  }

  async function upgrade<E extends Envelope>(source: Source, envelope: E): Promise<E> {
    const opened = needsUpgrade(source, envelope) ? await identifyNow(source, envelope) : undefined;
    return opened?.kind === 'identified' ? upgradeEnvelope(source, envelope, opened) : envelope;
  }

  async function open(source: Source, envelope: Envelope): Promise<Opened> {
    const delivery = await deliveryOf(source, envelope);
    if (typeof delivery === 'string') return { kind: delivery };
    const { itemIndex } = envelope;
    if (itemIndex === 'all') return identifyAgain(source, envelope, delivery);

    const { provider } = source;
    // An event that was queued as a whole stays whole, although its preset now makes an event of each element.
    if (itemIndex === undefined && provider.batch === undefined && provider.explode !== undefined) {
      const parsed = parseBody(provider, delivery.plainBytes, delivery.decoded);
      if (parsed.kind !== 'parsed') return { kind: 'malformed' };
      return { kind: 'event', event: withTraits(source, fromEnvelope(envelope, delivery, parsed.value)) };
    }

    delivery.events ??= eventsIn(source, delivery);
    const index = itemIndex ?? 0;
    if (!(index in delivery.events)) return { kind: 'malformed' };
    const body = tryClone(delivery.events[index]) ?? eventsIn(source, delivery)[index];
    // The preset may have changed how it splits batches, in which case this index points to a different entry.
    const isAnother =
      itemIndex !== undefined && !isSameType(typesAt(source.provider, envelope.headers, body)[0], envelope.types[0]);
    if (isAnother) return { kind: 'malformed' };
    return { kind: 'event', event: withTraits(source, fromEnvelope(envelope, delivery, body)) };
  }

  return Object.assign(open, { identify: identifyNow, upgrade });
}

const isSameType = (found: string | undefined, queued: string): boolean =>
  found !== undefined && encodedType(found) === encodedType(queued);

/**
 * Clones a cached entry, so that a handler's changes to its body are not visible to the next attempt.
 *
 * @returns `undefined` if the entry is nested too deeply to clone. The caller then parses it again.
 */
function tryClone(item: unknown): unknown {
  try {
    return structuredClone(item);
  } catch {
    return undefined;
  }
}

/**
 * Computes the same IDs as when the delivery was received. The envelope keeps the headers that they depend on. It does
 * not keep the URL or the request's ID, so their hashes are taken from the envelope's event ID.
 */
function identifyAgain(
  source: Source,
  envelope: Envelope,
  { rawBody, plainBytes, decoded }: Delivery,
  isUpgrade = false,
): Opened {
  const { headers, contentEncoding, queryHash, receivedAt } = envelope;
  const encoding: Readonly<Record<string, string>> =
    contentEncoding === undefined ? {} : { 'content-encoding': contentEncoding };
  const request = { headers: { ...headers, ...encoding }, body: rawBody, receivedAt };
  const signedHash = hashesUrl(source) ? /^body_([0-9a-f]{64})/.exec(envelope.eventId)?.[1] : undefined;
  const receipt = receiptIn(envelope.eventId);
  const identified = identify(source, request, plainBytes, { signedHash, receipt, isUpgrade, decoded, queryHash });
  return identified.kind === 'identified' ? identified : { kind: 'malformed' };
}

async function read(envelope: Envelope, bytes: Uint8Array): Promise<Delivery | 'malformed'> {
  const parts = unpackBody(envelope, bytes);
  const { rawBody } = parts;
  // The size limit was enforced on receipt. Lowering it later must not lose an event that is already queued.
  const inflated = await inflate(rawBody, envelope.contentEncoding, MAX_BYTES);
  if (inflated.kind !== 'inflated') return 'malformed';
  return { ...parts, bodyHash: sha256Hex(rawBody), plainBytes: inflated.bytes };
}

function eventsIn(source: Source, { plainBytes, decoded }: Delivery): readonly unknown[] {
  const parsed = parseBody(source.provider, plainBytes, decoded);
  return parsed.kind === 'parsed' ? parsed.events.list() : [];
}
