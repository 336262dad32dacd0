/** Decides whether a repair or replay may have missed events, because they are older than history. */
import { type EpochMs, seconds, toIso } from '../../../lambda/core/time.ts';
import { unavailable } from '../../base/expected-error.ts';
import type { Terminal } from '../../base/ports.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type EventFilter, searchHistory } from '../../records/search-history.ts';
import { findHistoryStart } from './find-history-start.ts';

/** One deployment creates its tables within this time, and receives no event before it has all of them. */
const SAME_DEPLOYMENT = seconds(300);

/** Limits the search for an earlier release to the oldest 1,000 events. */
const MAX_PAGES = 10;

const LACKS = 'lacks any period in which a source had history: false.';

/**
 * Prints when history begins, and whether the selection can reach further back.
 *
 * @param firstAt The earliest application that the selection found.
 * @returns `false` if events may be missing. An unknown start is printed, but does not count as that.
 */
export async function checkHistoryStart(
  services: HistoryServices,
  { release, from, appliedAfter }: EventFilter,
  firstAt: EpochMs | undefined,
  terminal: Pick<Terminal, 'note'>,
): Promise<boolean> {
  // An operator's own policy may not allow describing the history table.
  const span = await (await services.deployment.inspection()).historySpan().catch(unavailable);
  if (span === undefined) {
    terminal.note(`The start of history is unknown, so older events may be missing. History also ${LACKS}`);
    return true;
  }
  const start = await findHistoryStart(services, span);
  terminal.note(`History begins at ${toIso(start)}, and ${LACKS}`);
  if (start - span.inboxCreatedAt <= SAME_DEPLOYMENT) return true;
  const isCovered =
    Math.max(from ?? 0, appliedAfter ?? 0) >= start ||
    (release !== undefined && (await followsAnotherRelease(services, release, firstAt, start)));
  if (!isCovered) {
    terminal.note(
      'Not checked: events from before history began, which the selection may include. If the fault began later, give that time with --applied-after.',
    );
  }
  return isCovered;
}

/**
 * Whether history shows another release applying an event between `start` and this release's first. An earlier
 * application, which a duplicate or a replay can bring into history, does not show which release ran at `start`.
 */
async function followsAnotherRelease(
  services: HistoryServices,
  release: string,
  firstAt: EpochMs | undefined,
  start: EpochMs,
): Promise<boolean> {
  let own = firstAt ?? Number.POSITIVE_INFINITY;
  let other = Number.POSITIVE_INFINITY;
  let pages = 0;
  // Expired records stay in the index for days. Without `from`, they could fill every page.
  for await (const { events } of searchHistory(services, { from: start, oldestFirst: true })) {
    // A replay replaces an event's application, so a release that has been replayed shows only in the cleared ones.
    const applications = events.flatMap(({ inbox }) => [
      inbox?.row.application ?? [],
      inbox?.clearedApplications ?? [],
    ]);
    for (const { release: by, at } of applications.flat()) {
      if (by === release) own = Math.min(own, at);
      else if (by !== undefined && at >= start) other = Math.min(other, at);
    }
    if (Number.isFinite(own) && other < own) return true;
    if (++pages === MAX_PAGES) break;
  }
  return false;
}
