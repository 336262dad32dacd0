/**
 * Identify: finds the events in a verified delivery and gives each its ID and types.
 *
 * An unusable entry of a batch does not affect the others and does not fail the request, because a retry would bring the same
 * entry. It is parked with the whole delivery, which has an ID of its own for that purpose.
 */

import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent, InboundRequest } from '../core/event.ts';
import { inboxKey, sha256Hex } from '../core/inbox/inbox-key.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { isRecord, valueAt } from '../core/unknown-value.ts';
import { MAX_COPIED_FIELDS, MAX_EVENTS } from '../providers/engine/batch.ts';
import { repeatedHeader } from '../providers/engine/event-id.ts';
import type { AnyPreset } from '../providers/engine/preset.ts';
import { typesAt } from '../providers/engine/read-location.ts';
import { HASHES_EMPTY_REQUEST_ID } from '../upgrade/former-ids.ts';
import { createCollisionMarker } from './earlier-rows.ts';
import { batchId, idsOf } from './event-id.ts';
import { eventTimeAt } from './event-time.ts';
import type { IdContext } from './id-context.ts';
import { type ParsedBody, parseBody } from './parse-body.ts';
import { withTraits } from './second-event.ts';

export type IdentifiedItem =
  | { readonly kind: 'event'; readonly event: InboundEvent }
  /** `reason` is shown only to operators. */
  | {
      readonly kind: 'unusable';
      readonly reason: string;
      /** Set for a single event that is not meant for this source and is acknowledged anyway. */
      readonly ignored?: { readonly eventId: string; readonly type: string };
    };

export interface IdentifiedDelivery {
  readonly kind: 'identified';
  /** The entries in delivery order. A delivery that is not a batch has exactly one. */
  readonly items: readonly IdentifiedItem[];
  readonly isBatch: boolean;
  /**
   * The delivery as one event. Its `body` lists the unusable entries and the reasons, and is absent if there are none.
   */
  readonly whole: InboundEvent;
}

export type Identified =
  | IdentifiedDelivery
  | { readonly kind: 'too-large' }
  /** `reason` is only logged. */
  | { readonly kind: 'malformed'; readonly reason: string };

/** Reports the outcomes of a delivery's events to the history. Never rejects. */
export type RecordOutcomes = (
  source: Source,
  outcomes: readonly { readonly event: InboundEvent; readonly outcome: EventOutcome }[],
) => Promise<void>;

/** The fields that all events of a delivery share. */
type Delivery = Pick<
  InboundEvent,
  'source' | 'rawBody' | 'packedBody' | 'bodyHash' | 'contentEncoding' | 'queryHash' | 'headers' | 'receivedAt'
>;

/** Information about a delivery that is not in its body or headers. */
export interface IdentifyOptions {
  /** Set by the verifier if the signed text is not the body. */
  readonly signedText?: string | undefined;
  readonly originalText?: string | undefined;
  /** The hash of `signedText`, for a queued delivery: the text itself is not kept. */
  readonly signedHash?: string | undefined;
  /** The payload that the verifier decoded, as JSON. */
  readonly decoded?: Uint8Array | undefined;
  /** See {@link InboundEvent.queryHash}. */
  readonly queryHash?: string | undefined;
  /** See {@link IdContext.receipt}. Set for a queued batch, whose request ID is not kept. */
  readonly receipt?: string | undefined;
  /** See {@link IdContext.isUpgrade}. */
  readonly isUpgrade?: boolean;
}

/** @param plainBytes The decompressed body. */
export function identify(
  source: Source,
  request: Pick<InboundRequest, 'headers' | 'body' | 'receivedAt' | 'requestId'>,
  plainBytes: Uint8Array,
  options: IdentifyOptions = {},
): Identified {
  const { provider } = source;
  const { headers: allHeaders, body: rawBody, receivedAt } = request;
  const { decoded, queryHash } = options;
  const repeated = repeatedHeader(provider, allHeaders);
  const parsed: ParsedBody =
    repeated === undefined
      ? parseBody(provider, plainBytes, decoded)
      : { kind: 'malformed', reason: `${repeated} is repeated` };
  if (parsed.kind === 'malformed' && provider.batch === undefined) return parsed;
  if (parsed.kind === 'parsed' && parsed.events.count > MAX_EVENTS) return { kind: 'too-large' };
  // A queued batch has been acknowledged, so it must still open.
  const isNew = options.receipt === undefined;
  if (parsed.kind === 'parsed' && isNew && (parsed.events.copiedFields ?? 0) > MAX_COPIED_FIELDS)
    return { kind: 'too-large' };
  if (parsed.kind === 'parsed' && isNew && provider.requiresObject === true && !isRecord(parsed.value))
    return { kind: 'malformed', reason: 'the body is not a JSON object' };

  const bodyHash = sha256Hex(rawBody);
  const headers = Object.fromEntries(
    provider.headers.flatMap((name) => (allHeaders[name] === undefined ? [] : [[name, allHeaders[name]]])),
  );
  const contentEncoding = allHeaders['content-encoding'];
  const delivery: Delivery = {
    source: source.name,
    rawBody,
    bodyHash,
    contentEncoding,
    headers,
    receivedAt,
    ...(queryHash !== undefined && { queryHash }),
    ...(decoded !== undefined && { packedBody: Buffer.concat([rawBody, decoded]) }),
  };
  // If the verifier decoded a payload, that payload is hashed. The body around it may be unsigned, or signed again for
  // a retry.
  const content = decoded ?? (provider.scheme.signs === 'inflated' ? plainBytes : undefined);
  const hashes = hashesOf(content === undefined ? bodyHash : sha256Hex(content), options);
  const value = parsed.kind === 'parsed' ? parsed.value : undefined;
  // A queued delivery has no request ID. A queued batch usually brings its whole `receipt` instead.
  const requestId = request.requestId ?? (HASHES_EMPTY_REQUEST_ID in provider ? '' : undefined);
  const requestHash = requestId === undefined ? '' : `_${sha256Hex(requestId).slice(0, 8)}`;
  const context = {
    source,
    headers,
    allHeaders,
    receivedAt,
    receipt: options.receipt ?? `${receivedAt}${requestHash}`,
    value,
    hashes,
    isUpgrade: options.isUpgrade === true,
    occurrences:
      provider.unnamed === 'occurrence' || provider.unnamed === 'position' ? new Map<string, number>() : undefined,
  };

  const items = identifyItems(context, delivery, parsed);
  const isBatch = parsed.kind === 'malformed' || parsed.isBatch;
  const [first] = items;
  if (provider.batch === undefined && first?.kind === 'unusable' && first.ignored === undefined) {
    return { kind: 'malformed', reason: first.reason };
  }

  const eventId = batchId(context);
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

function hashesOf(body: string, { signedText, originalText, signedHash = body }: IdentifyOptions): IdContext['hashes'] {
  const signed = signedText === undefined ? signedHash : sha256Hex(signedText);
  return { body, signed, original: originalText === undefined ? signed : sha256Hex(originalText) };
}

const unusable = (reason: string): IdentifiedItem => ({ kind: 'unusable', reason });

function identifyItems(context: IdContext, delivery: Delivery, parsed: ParsedBody): readonly IdentifiedItem[] {
  if (parsed.kind === 'malformed') return [unusable(parsed.reason)];
  if (!parsed.isBatch) return [identifyOne(context, delivery, parsed.value, undefined)];
  const items = parsed.events.list().map((body, itemIndex) => identifyOne(context, delivery, body, itemIndex));
  const mark = createCollisionMarker(items.flatMap((item) => (item.kind === 'event' ? [item.event] : [])));
  return items.map((item) => (item.kind === 'event' ? { kind: 'event', event: mark(item.event) } : item));
}

function identifyOne(
  context: IdContext,
  delivery: Delivery,
  body: unknown,
  itemIndex: number | undefined,
): IdentifiedItem {
  if (body === undefined) return unusable('the entry has no list of events');
  const { source, allHeaders } = context;
  const { provider } = source;
  const [type, ...baseTypes] = typesAt(provider, allHeaders, body);
  if (type === undefined || lacksRequiredType(provider, type, body, itemIndex))
    return unusable('the event has no type');
  const { only } = provider;
  const flag = only === undefined ? undefined : valueAt(body, only.json);
  const isExcluded = only !== undefined && flag !== undefined && flag !== only.is;
  if (isExcluded && (only.ignore !== true || itemIndex !== undefined)) return unusable(only.otherwise);

  const occurredAt = provider.eventTime === undefined ? undefined : eventTimeAt(provider.eventTime, allHeaders, body);
  const entry = { body, types: [type, ...baseTypes] as const, itemIndex, occurredAt };
  const ids = idsOf(context, entry);
  if ('problem' in ids) return unusable(ids.problem);
  if (isExcluded) return { kind: 'unusable', reason: only.otherwise, ignored: { eventId: ids.eventId, type } };
  const event = { ...delivery, ...entry, ...ids, key: inboxKey(source.name, ids.eventId) };
  return { kind: 'event', event: withTraits(source, event) };
}

/**
 * Whether the event got the preset's default type only because its body has an unexpected shape, such as a batch sent
 * to a source without `batch`.
 */
function lacksRequiredType(provider: AnyPreset, type: string, body: unknown, itemIndex: number | undefined): boolean {
  if (type !== provider.defaultType) return false;
  if (provider.optionalBatch === true) return itemIndex !== undefined;
  const expectsField = provider.body !== 'text' && provider.type.flat().some((location) => 'json' in location);
  return expectsField && !isRecord(body);
}

/** Lists a batch's unusable entries by zero-based index, with the reasons. Returns `undefined` if there are none. */
function describeUnusable(items: readonly IdentifiedItem[]): string | undefined {
  const runs: { readonly reason: string; readonly from: number; to: number }[] = [];
  for (const [index, item] of items.entries()) {
    if (item.kind === 'event') continue;
    const last = runs.at(-1);
    // Adjacent entries with the same reason are reported as a range, because errors are truncated to 300 characters.
    if (last !== undefined && last.reason === item.reason && last.to === index - 1) last.to = index;
    else runs.push({ reason: item.reason, from: index, to: index });
  }
  if (runs.length === 0) return undefined;
  const count = items.filter(({ kind }) => kind === 'unusable').length;
  const ranges = runs.map(({ reason, from, to }) => `${from === to ? from : `${from} to ${to}`}: ${reason}`);
  return `${count} of ${items.length} entries cannot be used. ${ranges.join('; ')}`;
}
