/**
 * Keeps apart the records of two events that have one ID; see `identity/shared-id.ts`.
 *
 * Either can reach history before the inbox has decided which of them keeps the ID. Until then, the record describes the
 * one that created it. The holder of the row then takes the record, and the other event gets its own under its second ID.
 * `../set-aside.ts` keeps the record of an event that is ignored, or parked without a claim.
 */

import { DEFAULT_TYPE, type Holder } from '../../../core/event.ts';
import { secondIdOf } from '../../../core/inbox/inbox-key.ts';
import type { InboxRow } from '../../../core/inbox/inbox-row.ts';
import type { PayloadVerdict } from '../../../identity/same-payload.ts';
import { type EventTraits, isAnotherEvent, traitsOf } from '../../../identity/shared-id.ts';
import type { HistoryChange } from './history-change.ts';
import { type HistoryRecord, withExpiry } from './history-record.ts';

/** Whether the record describes another event than the change does. */
export const isOfAnother = (record: HistoryRecord, { fingerprint }: Pick<EventTraits, 'fingerprint'>): boolean =>
  isAnotherEvent({ types: record.types, fingerprint }, record);

/** The same for an inbox row. A record keeps the default type after its event was resent with the right one. */
export const isRowOfAnother = (record: HistoryRecord, row: InboxRow): boolean =>
  record.types[0] === DEFAULT_TYPE ? isOfAnother(record, traitsOf(row)) : isAnotherEvent(record, traitsOf(row));

/**
 * Reads the record of an event that may have made no claim, under its first or its second ID.
 *
 * @param compare Compares the event's type and bytes with those of a record.
 */
export async function readOwnRecord(
  read: (key: string) => Promise<HistoryRecord | undefined>,
  key: string,
  fingerprint: string | undefined,
  compare?: (record: HistoryRecord) => PayloadVerdict,
): Promise<HistoryRecord | undefined> {
  const first = await read(key);
  const isElsewhere = fingerprint !== undefined && first?.fingerprint !== fingerprint;
  const second = isElsewhere ? await read(secondIdOf(key, { digest: fingerprint })) : undefined;
  if (second !== undefined && second.isMoved !== true) return second;
  // A record without a fingerprint takes the changes of every event with its ID.
  return first && !isAnotherEvent({ types: first.types, fingerprint }, first, compare?.(first)) ? first : undefined;
}

/** Gives the record to another event. It keeps nothing by which a search or an erasure would find the previous one. */
export const handOver = (
  record: HistoryRecord,
  {
    types,
    receivedAt,
    itemIndex,
    fingerprint,
  }: Pick<HistoryRecord, 'types' | 'receivedAt' | 'itemIndex' | 'fingerprint'>,
): HistoryRecord => ({
  ...record,
  types,
  receivedAt,
  itemIndex,
  fingerprint,
  tags: [],
  tagHashes: undefined,
  bodyHash: undefined,
  bodyId: undefined,
  redeliveredAt: undefined,
  earlyUntil: undefined,
});

/**
 * Undoes what an event wrote before it moved to its second ID.
 *
 * @returns `record` itself if the event left no trace in it.
 */
export function withoutMoved(record: HistoryRecord, { fingerprint, at }: HistoryChange, holder: Holder): HistoryRecord {
  if (record.fingerprint === fingerprint) return withExpiry({ ...handOver(record, holder), state: 'accepted' }, at);
  // A record without a fingerprint takes the changes of both events, so the receipt of the moved one has marked it as queued.
  const { state } = holder;
  if (record.fingerprint !== undefined || record.state !== 'queued' || state === undefined) return record;
  return withExpiry({ ...record, state, changedAt: at }, at);
}
