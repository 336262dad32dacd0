/**
 * Identify: which events are in the delivery, and what is each one's name?
 *
 * Two copies of an event must get one name, and two events never. The name is the provider's id
 * where it gives one; otherwise the hash of the signed bytes: a canonical form would round numbers
 * and could make two events one, and what nobody signed, as a compression may be, could make one two.
 *
 * An entry of a list that cannot be used takes none of the others with it, and asks for no redelivery: that would bring
 * the same. It is kept with the delivery as a whole, which has a name of its own for that.
 */
import type { IdentifiableEvent, Source } from '../authoring/define-sources.ts';
import type { InboundEvent, InboundRequest } from '../core/event.ts';
import { bodyEventId, inboxEventId, inboxKey, sha256Hex } from '../core/inbox/inbox-key.ts';
import { summarise } from '../core/outcome.ts';
import type { EpochMs } from '../core/time.ts';
import { MAX_EVENTS } from '../providers/engine/batch.ts';
import { idAt, repeatedHeader } from '../providers/engine/event-name.ts';
import { typesAt, valueAt } from '../providers/engine/read-location.ts';
import { eventTimeAt } from './event-time.ts';
import { type ParsedBody, parseBody } from './parse-body.ts';
import { describeUnusable } from './unusable-entries.ts';

export type IdentifiedItem =
  | { readonly kind: 'event'; readonly event: InboundEvent }
  /** `reason` is for operators alone. */
  | { readonly kind: 'unusable'; readonly reason: string };

export interface IdentifiedDelivery {
  readonly kind: 'identified';
  /** In the delivery's order; one that is an event where the source sends no lists. */
  readonly items: readonly IdentifiedItem[];
  readonly isBatch: boolean;
  /** The delivery itself; its `body` says which entries cannot be used and why, and is absent when all can. */
  readonly whole: InboundEvent;
}

export type Identified =
  | IdentifiedDelivery
  | { readonly kind: 'too-large' }
  /** `reason` is for the log alone. */
  | { readonly kind: 'malformed'; readonly reason: string };

/** What all events of a delivery have in common. */
type Delivery = Pick<InboundEvent, 'source' | 'rawBody' | 'bodyHash' | 'contentEncoding' | 'headers' | 'receivedAt'>;

/**
 * @param plainBytes The body after inflating.
 * @param signedText What was signed, where that is not the body.
 */
export function identify(
  source: Source,
  request: Pick<InboundRequest, 'headers' | 'body' | 'receivedAt'>,
  plainBytes: Uint8Array,
  signedText?: string,
): Identified {
  const { provider } = source;
  const isBatch = provider.batch !== undefined;
  const repeated = repeatedHeader(provider, request.headers);
  const parsed: ParsedBody =
    repeated === undefined ? parseBody(provider, plainBytes) : { kind: 'malformed', reason: `${repeated} came twice` };
  if (parsed.kind === 'malformed' && !isBatch) return parsed;
  if (parsed.kind === 'parsed' && parsed.items.length > MAX_EVENTS) return { kind: 'too-large' };

  const { headers, body, receivedAt } = request;
  const bodyHash = sha256Hex(body);
  const signed = signedText ?? (provider.scheme.signs === 'inflated' ? plainBytes : body);
  const signedHash = signed === body ? bodyHash : sha256Hex(signed);
  const fallbackIdOf: FallbackId = (itemIndex, occurredAt) => {
    const id = bodyEventId(signedHash, itemIndex);
    return provider.unnamed === 'delivery' && occurredAt === undefined ? `${id}_${receivedAt}` : id;
  };
  const delivery: Delivery = {
    source: source.name,
    rawBody: body,
    bodyHash,
    contentEncoding: headers['content-encoding'],
    headers: Object.fromEntries(
      provider.headers.flatMap((name) => (headers[name] === undefined ? [] : [[name, headers[name]]])),
    ),
    receivedAt,
  };

  const items: readonly IdentifiedItem[] =
    parsed.kind === 'malformed'
      ? [{ kind: 'unusable', reason: parsed.reason }]
      : parsed.items.map((item, n) => {
          return identifyOne(source, delivery, headers, {
            itemIndex: isBatch ? n : undefined,
            body: item,
            fallbackIdOf,
          });
        });
  const [first] = items;
  if (!isBatch && first?.kind === 'unusable') return { kind: 'malformed', reason: first.reason };

  const eventId = fallbackIdOf('all', undefined);
  const whole: InboundEvent = {
    ...delivery,
    eventId,
    key: inboxKey(source.name, eventId),
    types: ['delivery'],
    body: describeUnusable(items),
    itemIndex: 'all',
  };
  return { kind: 'identified', items, isBatch, whole };
}

/** Names an event to which its provider gives no name. What tells when it happened tells it from the next equal one. */
type FallbackId = (itemIndex: InboundEvent['itemIndex'], occurredAt: EpochMs | undefined) => string;

interface Item {
  readonly itemIndex: number | undefined;
  readonly body: unknown;
  readonly fallbackIdOf: FallbackId;
}

/** @param allHeaders Those of the request; handlers do not see all of them. */
function identifyOne(
  source: Source,
  delivery: Delivery,
  allHeaders: InboundRequest['headers'],
  { itemIndex, body, fallbackIdOf }: Item,
): IdentifiedItem {
  const unusable = (reason: string): IdentifiedItem => ({ kind: 'unusable', reason });
  const { provider } = source;
  const [mostSpecific, ...others] = typesAt(provider, allHeaders, body);
  if (mostSpecific === undefined) return unusable('the event has no type');
  const { only } = provider;
  const said = only === undefined ? undefined : valueAt(body, only.json);
  if (only !== undefined && said !== undefined && said !== only.is) return unusable(only.otherwise);

  const { headers } = delivery;
  const occurredAt = provider.eventTime === undefined ? undefined : eventTimeAt(provider.eventTime, allHeaders, body);
  const given = idAt(provider, allHeaders, body);
  const providerId = given === undefined ? fallbackIdOf(itemIndex, occurredAt) : inboxEventId(given);
  const named = nameBySource(source, { source: source.name, id: providerId, type: mostSpecific, body, headers });
  if ('problem' in named) return unusable(named.problem);
  const { eventId } = named;
  return {
    kind: 'event',
    event: {
      ...delivery,
      eventId,
      key: inboxKey(source.name, eventId),
      types: [mostSpecific, ...others],
      body,
      itemIndex,
      occurredAt,
    },
  };
}

/** The name that the source's own `id` gives the event, or the provider's where it has none. */
function nameBySource(
  source: Source,
  event: IdentifiableEvent,
): { readonly eventId: string } | { readonly problem: string } {
  if (source.id === undefined) return { eventId: event.id };
  let id: unknown;
  try {
    id = source.id(event);
  } catch (error) {
    const { name, message } = summarise(error);
    return { problem: `the id override of the source failed: ${name}: ${message}` };
  }
  if (id === event.id) return { eventId: event.id };
  return typeof id === 'string' && id.trim() !== ''
    ? { eventId: inboxEventId(id) }
    : { problem: 'the id override of the source gave no text' };
}
