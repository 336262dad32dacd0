/**
 * Keeps the record of an event that has never claimed its ID, when another event's record needs that ID.
 *
 * Such a record is *set aside* under the event's second ID. Its envelope keeps the first ID, because only a claim can decide
 * which event holds that. If the event then moves to its second ID, the record becomes an ordinary one. If the event takes
 * the first ID instead, the record is retired.
 *
 * The records under second IDs are written first, and each write can be repeated, so a crash loses no payload or tombstone.
 */

import { OncehookError } from '../../core/errors.ts';
import { secondIdOf } from '../../core/inbox/inbox-key.ts';
import type { Clock } from '../../core/ports.ts';
import type { Envelope } from '../../core/queue/envelope.ts';
import { precedesClaim } from '../../core/queue/wait-state.ts';
import type { HistoryBodies } from './adapters/history-bodies.ts';
import type { StoredPayload } from './adapters/history-item.ts';
import type { HistoryTable } from './adapters/history-table.ts';
import { asMoved, type HistoryRecord, isCurrent, withExpiry } from './records/history-record.ts';

export interface SetAsideDeps {
  readonly table: Pick<HistoryTable, 'read' | 'readPayload' | 'save'>;
  readonly historyBodies: Pick<HistoryBodies, 'postponeCheck'>;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * Prepares the handover of a record to another event.
 *
 * @returns `next` with the tombstone of its own event, if that has one.
 * @throws OncehookError `STORE_CONFLICT`
 */
export async function exchange(
  deps: SetAsideDeps,
  previous: HistoryRecord,
  next: HistoryRecord,
): Promise<HistoryRecord> {
  if (previous.state === 'ignored' || isParkedUnclaimed(previous) || previous.erased !== undefined)
    await setAside(deps, previous);
  const now = deps.clock.now();
  const aside = await retireAside(deps, next);
  // A changed retry can take over a cleared row, and then has that event's data.
  const mayBeRetry = previous.state === 'accepted' && previous.types[0] === next.types[0];
  // The other event's park or discard says nothing about this one, which would otherwise be set aside in turn.
  const unparked =
    isParkedUnclaimed(next) && ({ state: 'accepted', parkReason: undefined, discarded: undefined } as const);
  return withExpiry({ ...next, ...unparked, erased: aside?.erased ?? (mayBeRetry ? previous.erased : undefined) }, now);
}

/** Retires the record that was set aside for an event which now holds its first ID, and returns it. A tombstone stays. */
export async function retireAside(
  deps: SetAsideDeps,
  { key, fingerprint }: Pick<HistoryRecord, 'key' | 'fingerprint'>,
): Promise<HistoryRecord | undefined> {
  const now = deps.clock.now();
  const aside = fingerprint === undefined ? undefined : await deps.table.read(secondIdOf(key, { digest: fingerprint }));
  if (aside?.isAside !== true || !isCurrent(aside, now)) return undefined;
  if (aside.erased === undefined) {
    // The cleanup deletes the body once no record refers to it.
    if (aside.bodyId !== undefined) await deps.historyBodies.postponeCheck(aside.bodyId, now);
    await save(deps, asMoved(aside, now), 'erase');
  } else if (aside.state === 'parked')
    await save(deps, withExpiry({ ...aside, state: 'finished', parkReason: undefined }, now));
  return aside;
}

/** Whether it was parked without a claim, and perhaps discarded since. Its dead letter keeps the first ID. */
export const isParkedUnclaimed = ({ state, parkReason }: Pick<HistoryRecord, 'state' | 'parkReason'>): boolean =>
  (state === 'parked' || state === 'discarded') && precedesClaim(parkReason);

async function setAside(deps: SetAsideDeps, record: HistoryRecord): Promise<void> {
  if (record.fingerprint === undefined) return;
  const key = secondIdOf(record.key, { digest: record.fingerprint });
  const seen = await deps.table.read(key);
  const isErased = record.erased !== undefined;
  // An earlier try's copy stays, unless the event has been erased since.
  if (seen !== undefined && isCurrent(seen, deps.clock.now()) && (!isErased || seen.erased !== undefined)) return;
  const payload = isErased ? 'erase' : await deps.table.readPayload(record.key);
  await save(deps, { ...record, key, revision: seen?.revision ?? 0, isAside: true }, payload);
}

async function save({ table }: SetAsideDeps, record: HistoryRecord, payload?: StoredPayload | 'erase'): Promise<void> {
  if (!(await table.save(record, payload)))
    throw new OncehookError('STORE_CONFLICT', 'the history record has changed', { retryable: true });
}

/** The payload of a record that was set aside, with the IDs that its event has since moved to. */
export async function underSecondId(
  { table }: SetAsideDeps,
  key: string,
  { eventId, idRule, earlierIds, sharedId }: Envelope,
): Promise<StoredPayload | undefined> {
  const stored = await table.readPayload(key);
  return stored && { ...stored, envelope: { ...stored.envelope, eventId, idRule, earlierIds, sharedId } };
}
