/**
 * Selects events by their application, for `events repair` and for a replay of many events.
 *
 * An event that is applied again has a new release and a new time, so it no longer matches. That is what makes a replay
 * safe to repeat, and why neither command selects by the time of receipt alone.
 *
 * Scanning the inbox for a release's first event would be faster, but would omit events that have outlived their rows.
 */
import { matchesCommit } from '../../../lambda/core/inbox/commit-record.ts';
import type { InboxRecord } from '../../../lambda/core/inbox/inbox-record.ts';
import { isFinished } from '../../../lambda/core/inbox/inbox-row.ts';
import { releasesOfSteps } from '../../../lambda/core/inbox/step-record.ts';
import { isRepairSource } from '../../../lambda/core/repair.ts';
import { epochMs, toIso } from '../../../lambda/core/time.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type RecordedEvent, splitKey, statusOf } from '../../records/event-summary.ts';
import { type EventFilter, searchHistory } from '../../records/search-history.ts';
import type { Skip } from './bulk.ts';

export const NOT_CHECKED: Skip = {
  why: 'not checked, because the inbox row that recorded the application has expired. To leave out older events, add --from with a time before the first affected event was received',
  countsAs: 'not checked',
};

export const REUSED_STEP: Skip = {
  why: 'not checked, because another release committed with a step result of the selected one. Check what those steps did',
  countsAs: 'not checked',
};

const HOLDS_STEP: Skip = {
  why: 'not processed yet, and the next attempt will reuse a step result of the selected release',
  isExpected: true,
};

/** The reason to skip an event that the selected release has not applied, but of which it ran a step. */
export function skipOfStep(event: RecordedEvent, filter: EventFilter): Skip | undefined {
  const { release, appliedAfter } = filter;
  if (event.inbox === undefined || release === undefined) return undefined;
  const { application, steps } = event.inbox.row;
  if (application === undefined) {
    const isWaiting = statusOf(event) !== 'discarded' && !isBeingReplayed(event.inbox, filter);
    return isWaiting && releasesOfSteps(steps).includes(release) ? HOLDS_STEP : undefined;
  }
  // A step runs before its commit, so only the start of a period can rule it out.
  return application.stepReleases?.includes(release) === true && application.at >= (appliedAfter ?? 0)
    ? REUSED_STEP
    : undefined;
}

export const NO_PAYLOAD: Skip = { why: 'history has no payload' };

export const hasPayload = ({ record }: RecordedEvent): boolean =>
  record.bodyHash !== undefined && record.erased === undefined;

/** @throws UserError unless the filter names a release or a whole period. */
export function requireCommitFilter({ release, appliedAfter, appliedBefore }: EventFilter): void {
  if (release === undefined && (appliedAfter === undefined || appliedBefore === undefined)) {
    throw new UserError(
      'Select the applications that went wrong with --release, or with both --applied-after and --applied-before. Nothing was changed.',
    );
  }
}

/** @throws UserError if the period of the applications reaches into the future. */
export function requirePastPeriod({ appliedAfter, appliedBefore }: EventFilter, now: number): void {
  if (Math.max(appliedAfter ?? 0, appliedBefore ?? 0) > now) {
    throw new UserError(
      `--applied-after and --applied-before cannot be in the future, or a second run would select more events. This machine's clock says ${toIso(epochMs(now))}. Times are in UTC, and --applied-before includes the whole last unit typed. Nothing was changed.`,
    );
  }
}

/**
 * Yields a page at a time, oldest first: the processed and cleared events whose application matches, and those whose
 * application is unknown, because they are archived or their replay is unfinished. It also yields the
 * events for which {@link skipOfStep} has a reason, and those that `alsoYields` accepts.
 */
export async function* selectApplied(
  services: HistoryServices,
  filter: EventFilter,
  alsoYields?: (event: RecordedEvent, filter: EventFilter) => boolean,
): AsyncIterable<readonly RecordedEvent[]> {
  const { release: _release, appliedAfter: _after, appliedBefore, status: _status, ...received } = filter;
  // An event is received before it is applied.
  const to = appliedBefore === undefined ? filter.to : epochMs(Math.min(filter.to ?? appliedBefore, appliedBefore));
  for await (const { events } of searchHistory(services, { ...received, to, oldestFirst: true })) {
    yield events.filter((event) => {
      if (event.record.itemIndex === 'all' || isRepairSource(splitKey(event.record.key).source)) return false;
      return isSelected(event, filter) || alsoYields?.(event, filter) === true;
    });
  }
}

function isSelected(event: RecordedEvent, filter: EventFilter): boolean {
  if (event.inbox === undefined) return statusOf(event) === 'archived';
  if (isBeingReplayed(event.inbox, filter) || skipOfStep(event, filter) !== undefined) return true;
  return matchesCommit(event.inbox.row.application, filter) && !followsLaterClear(event.inbox, filter);
}

/** Whether a finished replay has replaced an application that matches, so that the event is no longer selected. */
export function wasReplayed(event: RecordedEvent, filter: EventFilter): boolean {
  if (event.inbox === undefined || !isFinished(event.inbox.row) || isSelected(event, filter)) return false;
  const { history, clearedApplications = [] } = event.inbox;
  // A cleared application may have only a time, and no release.
  const times = history.flatMap(({ was, processedAt = '' }) =>
    was === 'processed' && processedAt !== '' ? { at: epochMs(Date.parse(processedAt)), release: undefined } : [],
  );
  return [...clearedApplications, ...times].some((each) => matchesCommit(each, filter));
}

/** Whether a replay has claimed the row without finishing. The application before it stands, and may be a selected one. */
const isBeingReplayed = ({ row, history }: InboxRecord, { appliedAfter = epochMs(0) }: EventFilter): boolean =>
  !isFinished(row) &&
  row.status !== 'cleared' &&
  history.some(({ was, processedAt = '' }) => was === 'processed' && Date.parse(processedAt) >= appliedAfter);

/**
 * Whether a processed event was replayed after the period ended. If this machine's clock is ahead of Lambda's, the time
 * of that new application can still lie within the period.
 */
const followsLaterClear = ({ row }: InboxRecord, { appliedBefore }: EventFilter): boolean =>
  appliedBefore !== undefined &&
  (row.clears ?? []).slice(0, row.status === 'cleared' ? -1 : undefined).some(({ at }) => at >= appliedBefore);
