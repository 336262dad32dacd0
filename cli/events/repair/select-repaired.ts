/**
 * Selects the events to which an earlier repair was applied, for `events repair --source repair:OLD:SOURCE`.
 *
 * Each event is represented by that repair, whose record has the event's payload and names the application that it
 * corrected. So the release and the time of application are the repair's, and the event's own record may have expired.
 */
import { matchesCommit } from '../../../lambda/core/inbox/commit-record.ts';
import { inboxKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { splitTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { repairNameOf } from '../../../lambda/core/repair.ts';
import type { Terminal } from '../../base/ports.ts';
import { suggest } from '../../base/suggest.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import type { RecordedEvent } from '../../records/event-summary.ts';
import { type EventFilter, searchHistory } from '../../records/search-history.ts';
import type { Candidate, Skip } from '../shared/bulk.ts';
import { skipOfStep } from '../shared/select-applied.ts';
import { eventOf, type Repairable } from './repair.ts';
import { describeProgress, readProgress } from './repair-progress.ts';

const RAN_STEP: Skip = {
  why: 'not checked, because the earlier repair ran a step, but did not commit. Check what those steps did',
  countsAs: 'not checked',
};

const REPLAYED: Skip = {
  why: 'cleared or replayed after that repair. Check the writes, and name each event that still needs the new repair by ID, without --source',
};

/**
 * Whether the set of applied repairs is known, and cannot grow. If not, it prints why.
 *
 * @param source With a tenant, the other tenants' repairs do not count.
 */
export async function isSettled(
  services: HistoryServices,
  source: string,
  terminal: Pick<Terminal, 'note'>,
): Promise<boolean> {
  const name = repairNameOf(source) ?? '';
  // The switch is read before the rows, so that a repair which is claimed later finds it.
  const stop = await (await services.deployment.sequences()).readRepairStop(name);
  const isStopped = stop !== undefined;
  const progress = await readProgress(services, [source], true);
  const { running, possiblyApplied, waiting, parked } = progress;
  const { tenant } = splitTenant(source);
  terminal.note(
    `The repair ${name}${tenant === undefined ? '' : `, for the tenant ${tenant}`}: ${describeProgress(progress)}`,
  );
  if (!isStopped && running + possiblyApplied + waiting + parked > 0)
    terminal.note(
      `More events may still get it. First ${tenant === undefined ? 'run' : 'stop it for every tenant'}: ${suggest('events repair --stop', name)}`,
    );
  else if (running > 0)
    terminal.note(
      'A running attempt may still commit. Try again when it has ended or, after a crash, has been retried.',
    );
  else if (possiblyApplied > 0) {
    const [retry, redrive] = ['events retry', 'dlq redrive'].map((command) => suggest(`${command} --source ${source}`));
    terminal.note(
      `The next attempt finds out whether they committed. Start it with \`${retry}\`, or \`${redrive}\` if they are parked.`,
    );
  } else return true;
  terminal.note('Nothing was changed.');
  return false;
}

/** Yields a page at a time, oldest event first: the applied repairs that match, and the others that have run a step. */
export async function* selectRepaired(
  services: HistoryServices,
  filter: EventFilter,
): AsyncIterable<readonly RecordedEvent[]> {
  const { release: _release, appliedAfter: _after, appliedBefore: _before, status: _status, ...received } = filter;
  for await (const { events } of searchHistory(services, { ...received, oldestFirst: true })) {
    yield events.filter((repair) => {
      const { application, steps = {} } = repair.inbox?.row ?? {};
      if (!wasApplied(repair)) return Object.keys(steps).length > 0;
      return (
        application === undefined || matchesCommit(application, filter) || skipOfStep(repair, filter) !== undefined
      );
    });
  }
}

/** An applied repair that was cleared to run again has left its writes. */
const wasApplied = ({ inbox }: RecordedEvent): boolean =>
  inbox !== undefined && (inbox.row.status === 'processed' || inbox.history.some(({ was }) => was === 'processed'));

/** Compares each repair with the inbox row of its event. The worker repeats that check; see `process/check-repair.ts`. */
export async function judgeRepaired(
  { inbox }: HistoryServices,
  repairs: readonly RecordedEvent[],
  filter: EventFilter,
): Promise<readonly Candidate<Repairable>[]> {
  return Promise.all(
    repairs.map(async (repair) => {
      if (!wasApplied(repair)) return { event: repair, skip: RAN_STEP };
      const { source, eventId } = eventOf(repair);
      const row = (await inbox.read(inboxKey(source, eventId)))?.row;
      const appliedAt = row?.application?.at ?? 0;
      const repairedAt = repair.inbox?.row.application?.at;
      const stands = row === undefined || (row.status === 'processed' && appliedAt <= (repairedAt ?? appliedAt));
      // History keeps a repair's first message, which names an earlier application if a replay came before its second.
      const corrects = appliedAt < (repairedAt ?? 0) ? row?.claimToken : undefined;
      const skip = skipOfStep(repair, filter) ?? (stands ? undefined : REPLAYED);
      return { event: { ...repair, hasNoRow: row === undefined, corrects }, skip };
    }),
  );
}
