/**
 * Queues a repair for each selected event. `lambda/core/repair.ts` describes how it is then applied once.
 *
 * The command writes the repair's history record before it sends the message, so that the event's page, an erasure and
 * a replay all know of a repair that has not started. It marks the record afterwards, and a second run sends
 * the message unless it finds that mark. The first write is conditional on the record that the selection read, so of two
 * runs that select an event together, only one sends.
 */

import { withRepairs } from '../../lambda/authoring/repairs.ts';
import type { Sources } from '../../lambda/authoring/source.ts';
import { type HistoryRecord, hasExpired, newRecord, withExpiry } from '../../lambda/core/history/history-record.ts';
import { once } from '../../lambda/core/once.ts';
import { repairKey, repairSource, toRepairEnvelope } from '../../lambda/core/repair.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { ruleFor } from '../../lambda/receive/rule-for.ts';
import type { OperatorHistory } from '../aws/operator-history.ts';
import { suggest } from '../base/suggest.ts';
import type { HistoryServices } from '../records/event-services.ts';
import { type KnownEvent, type RecordedEvent, splitKey, summaryOf } from '../records/event-summary.ts';
import { readRepairs } from '../records/find-repairs.ts';
import type { EventFilter } from '../records/search-history.ts';
import { isClearedForRerun, isWaitingInQueue, lastClearOf } from '../records/sent-mark.ts';
import type { Candidate, Skip } from './bulk.ts';
import type { ActionResult } from './resolve-parked.ts';
import { hasPayload, NO_PAYLOAD, NOT_CHECKED, selectApplied, skipOfStep } from './select-applied.ts';
import { suggestRedriveStopped } from './stop-repair.ts';

/** A deployed repair. */
export interface Repair {
  readonly name: string;
  /** The deployed sources that have it. */
  readonly sources: Sources;
}

/** A selected event, and its repair if one has been queued before. */
export interface Repairable extends RecordedEvent {
  readonly repair?: KnownEvent | undefined;
}

/** Lists the selected events, with the reason for each one that needs no repair or cannot have it. */
export async function* selectRepairable(
  services: HistoryServices,
  { name, sources }: Repair,
  filter: EventFilter,
): AsyncIterable<Candidate<Repairable>> {
  const handles = ({ record }: RecordedEvent): boolean => {
    const source = withRepairs(sources).get(repairSource(name, splitKey(record.key).source));
    return source !== undefined && ruleFor(source, record) !== undefined;
  };
  const keyOf = ({ record }: RecordedEvent): string => repairKey(name, splitKey(record.rowKey ?? record.key));
  for await (const page of selectApplied(services, filter)) {
    const events = page.filter(({ record }) => sources.has(splitKey(record.key).source));
    const repairs = await readRepairs(services, events.filter(handles).map(keyOf));
    for (const event of events) {
      const repair = repairs.get(keyOf(event));
      const skip = skipOfRepair(repair, services.clock.now()) ?? skipOfEvent(event, filter);
      if (handles(event)) yield { event: { ...event, repair }, skip };
      else if (event.inbox !== undefined) yield { event, skip: OTHER_TYPE };
    }
  }
}

const OTHER_TYPE: Skip = { why: 'the repair has no handler for their type', isExpected: true, countsAs: 'left out' };

function skipOfRepair(repair: KnownEvent | undefined, now: EpochMs): Skip | undefined {
  if (repair === undefined || isClearedForRerun(repair)) return undefined;
  const { status, source, parkReason } = summaryOf(repair);
  switch (status) {
    case 'processed':
      return { why: 'already repaired', isExpected: true, countsAs: 'done' };
    case 'discarded': {
      const why = `their repair was discarded. To allow one again: ${suggest('inbox clear --reason TEXT', source, 'ID')}`;
      return { why, isExpected: true, countsAs: 'left out' };
    }
    case 'parked':
      return parkReason === 'stopped'
        ? { why: `their repair was stopped. To run it: ${suggestRedriveStopped(source)}` }
        : { why: `their repair is parked. See why with: ${suggest('dlq list')}` };
    default:
      if (isWaitingInQueue(repair, now)) return { why: 'their repair is already queued', isExpected: true };
      return repair.inbox === undefined || repair.inbox.row.status === 'cleared'
        ? undefined
        : { why: 'their repair is running, or waiting for a retry', isExpected: true };
  }
}

function skipOfEvent(event: RecordedEvent, filter: EventFilter): Skip | undefined {
  if (event.inbox === undefined) return NOT_CHECKED;
  const ofStep = skipOfStep(event, filter);
  if (ofStep !== undefined) return ofStep;
  if (event.inbox.row.status !== 'processed') return { why: 'they were cleared for a replay' };
  return hasPayload(event) ? undefined : NO_PAYLOAD;
}

/** Returns the function that queues the repair of one selected event. It passes over one whose repair has changed. */
export function createQueueRepair(
  { deployment, history, clock }: HistoryServices,
  { name, sources }: Repair,
): (event: Repairable) => Promise<ActionResult | undefined> {
  const register = once(async () =>
    (await deployment.sequences()).addRepairSources([...sources.keys()].map((source) => repairSource(name, source))),
  );
  return async ({ record, inbox, repair }) => {
    const { key } = record;
    const stored = await history.load(record);
    if (stored === undefined || inbox === undefined) return { key, ok: false, message: `skipped: ${NO_PAYLOAD.why}` };
    const envelope = toRepairEnvelope(name, stored, inbox.row);
    const body = await history.toMessage(envelope);
    await register();
    const now = clock.now();
    const seen = repair?.record ?? {
      ...newRecord(repairKey(name, inbox.row), record, record.days),
      tags: record.tags,
      queuedAt: now,
    };
    const changes = { state: 'queued', redrivenAt: now, discarded: undefined, sent: undefined } as const;
    const queued = await saveOverExpired(history, withExpiry({ ...seen, ...changes }, now), now);
    if (queued === undefined) return undefined;
    await (await deployment.queue('events')).send({ body, attributes: {}, fifo: undefined, tenant: envelope.source });
    // If a worker has changed the record already, this writes nothing, and the inbox row takes the place of the mark.
    await history.save({ ...queued, sent: { at: now, clearedAt: repair && lastClearOf(repair) } });
    return { key, ok: true, message: 'repair queued' };
  };
}

/**
 * Saves a record. A new one also replaces an expired record that DynamoDB has not deleted yet.
 *
 * @returns the stored record, or `undefined` if another has been written since it was read.
 */
async function saveOverExpired(
  history: OperatorHistory,
  record: HistoryRecord,
  now: EpochMs,
): Promise<HistoryRecord | undefined> {
  if (await history.save(record)) return { ...record, revision: record.revision + 1 };
  const stored = record.revision === 0 ? await history.read(record.key) : undefined;
  if (stored === undefined || !hasExpired(stored, now)) return undefined;
  return saveOverExpired(history, { ...record, revision: stored.revision }, now);
}
