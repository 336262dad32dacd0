/**
 * Opens an envelope: its delivery is fetched and parsed, and the event's own part taken out.
 *
 * Thousands of events may share one delivery. Their messages cannot bring their own parts alone, because a handler may
 * read `rawBody`, which is all of it. So a worker remembers the deliveries that it fetched last: the events of one follow
 * each other in the queue, and each of the few workers reads it once instead of once an event.
 */

import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { sha256Hex } from '../core/inbox/inbox-key.ts';
import type { BodyStore } from '../core/ports.ts';
import { type Envelope, fromEnvelope, isStored, type UnpackedBody, unpackBody } from '../core/queue/envelope.ts';
import { typesAt } from '../providers/engine/read-location.ts';
import { type IdentifiedDelivery, identify } from '../receive/identify.ts';
import { inflate } from '../receive/inflate.ts';
import { parseBody } from '../receive/parse-body.ts';
import { hashesUrl, needsUpgrade, upgradeEnvelope } from './upgrade-envelope.ts';

export type Opened =
  | { readonly kind: 'event'; readonly event: InboundEvent }
  /** A delivery that was queued as a whole, identified by the source as it is now. */
  | IdentifiedDelivery
  | { readonly kind: 'body-gone' | 'malformed' };

export interface OpenEnvelope {
  (source: Source, envelope: Envelope): Promise<Opened>;
  /** Re-identifies an envelope of an earlier release, and returns any other as it is. @throws OncehookError `QUEUE_UNAVAILABLE` */
  upgrade(source: Source, envelope: Envelope): Promise<Envelope>;
}

/**
 * So many, because deliveries of several senders mix in the queue; no more, because the largest takes some 30 MB with
 * what is parsed of it.
 */
const REMEMBERED_DELIVERIES = 3;

/** Above every `maxBodyBytes` there can be. */
const MOST_BYTES = 64 * 1024 * 1024;

interface Delivery extends UnpackedBody {
  readonly bodyHash: string;
  /** After inflating. */
  readonly plainBytes: Uint8Array;
  /** What is in it, event by event; absent until the first is wanted. */
  events?: readonly unknown[];
  /** Its events as re-identified for the envelopes of one request. */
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
    // The one that was used last is the last to go.
    remembered.delete(name);
    remembered.set(name, delivery);
    for (const oldest of [...remembered.keys()].slice(0, -REMEMBERED_DELIVERIES)) remembered.delete(oldest);
    return delivery;
  }

  async function upgrade(source: Source, envelope: Envelope): Promise<Envelope> {
    if (!needsUpgrade(source, envelope)) return envelope;
    const delivery = await deliveryOf(source, envelope);
    if (typeof delivery === 'string') return envelope;
    const request = JSON.stringify([envelope.receivedAt, envelope.headers]);
    if (delivery.upgraded?.request !== request) {
      delivery.upgraded = { request, opened: identifyAgain(source, envelope, delivery, true) };
    }
    const { opened } = delivery.upgraded;
    return opened.kind === 'identified' ? upgradeEnvelope(source, envelope, opened) : envelope;
  }

  async function open(source: Source, envelope: Envelope): Promise<Opened> {
    const delivery = await deliveryOf(source, envelope);
    if (typeof delivery === 'string') return { kind: delivery };
    const { itemIndex } = envelope;
    if (itemIndex === 'all') return identifyAgain(source, envelope, delivery);

    delivery.events ??= eventsIn(source, delivery);
    const place = itemIndex ?? 0;
    if (!(place in delivery.events)) return { kind: 'malformed' };
    const body = copyOf(delivery.events[place]) ?? eventsIn(source, delivery)[place];
    // The preset may split a batch in another way by now, and another item may be in this one's place.
    const isAnother =
      itemIndex !== undefined && typesAt(source.provider, envelope.headers, body)[0] !== envelope.types[0];
    return isAnother ? { kind: 'malformed' } : { kind: 'event', event: fromEnvelope(envelope, delivery, body) };
  }

  return Object.assign(open, { upgrade });
}

/**
 * What a handler changes in its body must not be there at the next attempt.
 *
 * @returns `undefined` for what is nested more deeply than can be copied, as JSON may be: that is parsed again.
 */
function copyOf(item: unknown): unknown {
  try {
    return structuredClone(item);
  } catch {
    return undefined;
  }
}

/** Gives the same IDs as at receipt: the headers in them were kept, and the hash of a signed URL is in the envelope's ID. */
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
  const identified = identify(source, request, plainBytes, { signedHash, isUpgrade, decoded, queryHash });
  return identified.kind === 'identified' ? identified : { kind: 'malformed' };
}

async function read(envelope: Envelope, bytes: Uint8Array): Promise<Delivery | 'malformed'> {
  const parts = unpackBody(envelope, bytes);
  const { rawBody } = parts;
  // The limit was held when it was received; a lower one since then is no reason to lose the event.
  const inflated = await inflate(rawBody, envelope.contentEncoding, MOST_BYTES);
  if (inflated.kind !== 'inflated') return 'malformed';
  return { ...parts, bodyHash: sha256Hex(rawBody), plainBytes: inflated.bytes };
}

function eventsIn(source: Source, { plainBytes, decoded }: Delivery): readonly unknown[] {
  const parsed = parseBody(source.provider, plainBytes, decoded);
  return parsed.kind === 'parsed' ? parsed.items : [];
}
