/**
 * The codec of history items. One item holds an event's metadata, tags and payload, so one write stores, retains or
 * erases all of them atomically. Each tag has a sparse index of its own.
 */

import type { UpdateItemCommandInput } from '@aws-sdk/client-dynamodb';
import { buildUpdate, type Changes, expression, REMOVE } from '../../../adapters/dynamodb/build-update.ts';
import type { WireItem } from '../../../adapters/dynamodb/wire-item.ts';
import { HISTORY } from '../../../contract.ts';
import { OncehookError } from '../../../core/errors.ts';
import type { Envelope } from '../../../core/queue/envelope.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../core/queue/envelope-codec.ts';
import type { EpochMs, EpochSeconds } from '../../../core/time.ts';
import { upgradeHistoryRecord } from '../../../upgrade/history.ts';
import type { HistoryRecord } from '../records/history-record.ts';
import { EMPTY_ALL_SLOTS, RESPONSE_SLOTS, type SlotWrites } from '../records/route-response.ts';
import { indexKeysOf, timelineOf } from '../records/timeline.ts';

/** Raise it when the stored shape changes, and keep reading every older one. */
const VERSION = 1;

/** The attributes that commands can read only with the payload policy. */
export interface StoredPayload {
  /** The envelope's `body` is unused, because the body is stored in `gzipped`. */
  readonly envelope: Envelope;
  /** Absent if the record has a `bodyId`. */
  readonly gzipped: Uint8Array | undefined;
  /** Set if the item held a record that has expired. Its effects are then removed. */
  readonly replacesExpired?: boolean;
}

/** The attributes with the effects of the last application, and of the one before it. Both are payload. */
export const EFFECTS_ATTRIBUTES = ['effects', 'effectsBefore'] as const;

const METADATA = [
  HISTORY.partitionKey,
  HISTORY.ttlAttribute,
  HISTORY.bodyIndex,
  ...HISTORY.tagIndexes,
  ...HISTORY.metadataAttributes,
];

/** Request parameters that read the named attributes only. */
const projectionOf = (names: readonly string[]) => ({
  ProjectionExpression: names.map((name) => `#${name}`).join(', '),
  ExpressionAttributeNames: Object.fromEntries(names.map((name) => [`#${name}`, name])),
});

/** Request parameters that read a record without its payload. */
export const metadataOnly = (): ReturnType<typeof projectionOf> => projectionOf(METADATA);

/** The attribute that stores one response body. Like `payload`, it requires permission to read payloads. */
const slotAttribute = (slot: number): string => `response${slot}`;

/** Request parameters that read a record with the bodies of its responses. */
export const withResponseBodies = (): ReturnType<typeof projectionOf> =>
  projectionOf([...METADATA, ...RESPONSE_SLOTS.map(slotAttribute)]);

export const encodeWithoutBody = (envelope: Envelope): string =>
  encodeEnvelope({ ...envelope, body: { kind: 'inline', bytes: new Uint8Array() } });

/**
 * Writes the next revision. The condition stops a writer that read the record before an erasure, a discard or another
 * attempt from undoing it.
 *
 * @param payload `undefined` leaves the stored payload unchanged. `erase` also removes response bodies and effects.
 */
export function buildSave(
  table: string,
  record: HistoryRecord,
  payload: StoredPayload | 'erase' | undefined,
  slots: SlotWrites = payload === 'erase' ? EMPTY_ALL_SLOTS : new Map(),
): UpdateItemCommandInput {
  const { key, revision, expiresAt, tagHashes, bodyId } = record;
  const tags = tagHashes ?? record.tags;
  const { partition, position } = indexKeysOf(timelineOf(record), key, record.receivedAt, record.itemIndex);
  const set: Changes = {
    revision: revision + 1,
    record: encodeRecord(record),
    [HISTORY.timeIndex]: record.isMoved === true ? REMOVE : partition,
    [HISTORY.indexSortKey]: position,
    [HISTORY.ttlAttribute]: expiresAt ?? REMOVE,
    [HISTORY.bodyIndex]: bodyId ?? REMOVE,
    ...Object.fromEntries(HISTORY.tagIndexes.map((name, n) => [name, tags[n] ?? REMOVE])),
    ...(payload === 'erase' && { envelope: REMOVE, payload: REMOVE }),
    ...((payload === 'erase' || payload?.replacesExpired === true) &&
      Object.fromEntries(EFFECTS_ATTRIBUTES.map((name) => [name, REMOVE]))),
    ...(typeof payload === 'object' && {
      envelope: encodeWithoutBody(payload.envelope),
      payload: payload.gzipped ?? REMOVE,
    }),
    ...Object.fromEntries([...slots].map(([slot, bytes]) => [slotAttribute(slot), bytes ?? REMOVE])),
  };
  const condition =
    revision === 0
      ? expression('attribute_not_exists(#revision)')
      : expression('#revision = :seen', { ':seen': revision });
  return buildUpdate(table, key, { set, condition });
}

/**
 * Like `buildSave`, after a record that was not read. Another writer's record can have the same revision, such as an
 * erasure's tombstone, so the condition compares the whole record.
 */
export function buildReplace(table: string, expected: HistoryRecord, record: HistoryRecord): UpdateItemCommandInput {
  const save = buildSave(table, record, undefined);
  return {
    ...save,
    ConditionExpression: `${save.ConditionExpression} AND #record = :expected`,
    ExpressionAttributeValues: { ...save.ExpressionAttributeValues, ':expected': { S: encodeRecord(expected) } },
  };
}

/** The omitted fields are attributes of their own. */
function encodeRecord({ key, revision, expiresAt, tags, tagHashes, bodyId, ...fields }: HistoryRecord): string {
  return JSON.stringify({ v: VERSION, ...fields });
}

/** @throws OncehookError `ROW_UNREADABLE` for a version that this code does not know. */
export function decodeHistoryRecord(item: WireItem): HistoryRecord {
  const { v, ...fields }: HistoryRecord & { readonly v: unknown } = JSON.parse(item['record']?.S ?? '{}');
  if (v !== VERSION) {
    const message = `A history record has version ${String(v)}, but this code reads ${VERSION}. Upgrade Oncehook.`;
    throw new OncehookError('ROW_UNREADABLE', message, { retryable: false });
  }
  const expiresAt = item[HISTORY.ttlAttribute]?.N;
  const tags = HISTORY.tagIndexes.flatMap((name) => item[name]?.S ?? []);
  return upgradeHistoryRecord({
    ...fields,
    key: item[HISTORY.partitionKey]?.S ?? '',
    revision: Number(item['revision']?.N),
    expiresAt: expiresAt === undefined ? undefined : (Number(expiresAt) as EpochSeconds),
    ...(fields.erased !== undefined && tags.length > 0 ? { tags: [], tagHashes: tags } : { tags }),
    bodyId: item[HISTORY.bodyIndex]?.S,
  });
}

export function decodePayload(item: WireItem): StoredPayload | undefined {
  const envelope = item['envelope']?.S;
  return envelope === undefined ? undefined : { envelope: decodeEnvelope(envelope), gzipped: item['payload']?.B };
}

/** Returns the start of each stored response body, keyed by the time of the response. */
export function decodeResponseBodies(item: WireItem): ReadonlyMap<EpochMs, Uint8Array> {
  const { responses = [] } = decodeHistoryRecord(item);
  return new Map(
    responses.flatMap(({ at, slot }) => {
      const body = slot === undefined ? undefined : item[slotAttribute(slot)]?.B;
      return body === undefined ? [] : [[at, body]];
    }),
  );
}
