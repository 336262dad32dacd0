/**
 * Queues a repair for each selected event. `lambda/core/repair.ts` describes how it is then applied once.
 *
 * The command writes the repair's history record before it sends the message, so that the event's page, an erasure and
 * a replay all know of a repair that has not started. After a crash between the two, a second run finds no inbox row
 * and sends the message.
 */

import { withRepairs } from '../../lambda/authoring/repairs.ts';
import type { Sources } from '../../lambda/authoring/source.ts';
import { newRecord } from '../../lambda/core/history/history-record.ts';
import { once } from '../../lambda/core/once.ts';
import { repairKey, repairSource, toRepairEnvelope } from '../../lambda/core/repair.ts';
import { ruleFor } from '../../lambda/receive/rule-for.ts';
import { suggest } from '../base/suggest.ts';
import type { HistoryServices } from '../records/event-services.ts';
import { type KnownEvent, type RecordedEvent, splitKey, statusOf, summaryOf } from '../records/event-summary.ts';
import { readRepairs } from '../records/find-repairs.ts';
import type { EventFilter } from '../records/search-history.ts';
import { markQueued } from '../records/update-record.ts';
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

/** Lists the selected events, with the reason for each one that needs no repair or cannot have it. */
export async function* selectRepairable(
  services: HistoryServices,
  { name, sources }: Repair,
  filter: EventFilter,
): AsyncIterable<Candidate<RecordedEvent>> {
  const handles = ({ record }: RecordedEvent): boolean => {
    const source = withRepairs(sources).get(repairSource(name, splitKey(record.key).source));
    return source !== undefined && ruleFor(source, record) !== undefined;
  };
  const keyOf = ({ record }: RecordedEvent): string => repairKey(name, splitKey(record.rowKey ?? record.key));
  for await (const page of selectApplied(services, filter)) {
    const events = page.filter(({ record }) => sources.has(splitKey(record.key).source));
    const repairs = await readRepairs(services, events.filter(handles).map(keyOf));
    for (const event of events) {
      if (handles(event)) yield { event, skip: skipOfRepair(repairs.get(keyOf(event))) ?? skipOfEvent(event, filter) };
      else if (event.inbox !== undefined) yield { event, skip: OTHER_TYPE };
    }
  }
}

const OTHER_TYPE: Skip = { why: 'the repair has no handler for their type', isExpected: true, countsAs: 'left out' };

/** A repair that no attempt has claimed is queued again, because its message may never have been sent. */
function skipOfRepair(repair: KnownEvent | undefined): Skip | undefined {
  if (repair === undefined) return undefined;
  switch (statusOf(repair)) {
    case 'processed':
      return { why: 'already repaired', isExpected: true, countsAs: 'done' };
    case 'discarded':
      return { why: 'their repair was discarded', isExpected: true, countsAs: 'left out' };
    case 'parked':
      if (repair.record?.parkReason === 'stopped')
        return { why: `their repair was stopped. To run it: ${suggestRedriveStopped(summaryOf(repair).source)}` };
      return { why: `their repair is parked. See why with: ${suggest('dlq list')}` };
    default:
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

/** Returns the function that queues the repair of one selected event. */
export function createQueueRepair(
  { deployment, history, clock }: HistoryServices,
  { name, sources }: Repair,
): (event: RecordedEvent) => Promise<ActionResult> {
  const register = once(async () =>
    (await deployment.sequences()).addRepairSources([...sources.keys()].map((source) => repairSource(name, source))),
  );
  return async ({ record, inbox }) => {
    const { key } = record;
    const stored = await history.load(record);
    if (stored === undefined || inbox === undefined) return { key, ok: false, message: `skipped: ${NO_PAYLOAD.why}` };
    const envelope = toRepairEnvelope(name, stored, inbox.row);
    const body = await history.toMessage(envelope);
    await register();
    // This creates the record, and leaves an existing one as it is.
    const first = {
      ...newRecord(repairKey(name, inbox.row), record, record.days),
      tags: record.tags,
      queuedAt: clock.now(),
    };
    await markQueued(history, first, clock.now());
    await (await deployment.queue('events')).send({ body, attributes: {}, fifo: undefined, tenant: envelope.source });
    return { key, ok: true, message: 'repair queued' };
  };
}
