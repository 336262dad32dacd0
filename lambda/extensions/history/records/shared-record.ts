/**
 * Keeps apart the records of two events that have one ID; see `core/inbox/shared-id.ts`.
 *
 * Either can reach history before the inbox has decided which of them keeps the ID. Until then, the record describes the
 * one that created it. The holder of the row then takes the record, and the other event gets its own under its second ID.
 * An ignored event makes no claim, so `../set-aside.ts` keeps its record.
 */
import type { Holder } from '../../../core/event.ts';
import type { HistoryChange } from './history-change.ts';
import { type HistoryRecord, withExpiry } from './history-record.ts';

/** Whether the record describes another event than the change does. */
export const isOfAnother = (record: HistoryRecord, { fingerprint }: HistoryChange): boolean =>
  fingerprint !== undefined && record.fingerprint !== undefined && fingerprint !== record.fingerprint;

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
