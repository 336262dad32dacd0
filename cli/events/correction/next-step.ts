/** Decides what the operator does after `events repair` or `events replay`, and says what earlier replays wrote. */
import type { Terminal } from '../../base/ports.ts';
import { sourceFlags } from '../../base/source-filter.ts';
import { suggest } from '../../base/suggest.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import type { RecordedEvent } from '../../records/event-summary.ts';
import type { EventFilter } from '../../records/search-history.ts';
import type { Candidate } from '../shared/bulk.ts';
import { createReplayedEvents } from '../shared/replayed-events.ts';

export interface NextStep {
  /** Called for each candidate of the preview. */
  add(candidate: Candidate<RecordedEvent>): void;
  /** Prints what earlier replays wrote. Returns the next step, or `undefined` if nothing was selected. */
  conclude(run: FinishedRun, terminal: Pick<Terminal, 'note'>): Promise<string | undefined>;
}

interface FinishedRun {
  readonly queued: number;
  /** Set with `--limit`. */
  readonly isTrial: boolean;
  /** Whether the exit code is 0. */
  readonly isComplete: boolean;
  readonly isHistoryBehind: boolean;
}

const RESOLVE = 'resolve what was skipped or not checked.';

/** @param repair The name of the repair, or `undefined` for a replay. */
export function createNextStep(services: HistoryServices, filter: EventFilter, repair: string | undefined): NextStep {
  const replayed = createReplayedEvents(services, filter);
  /** Replays that a newer event or a twin superseded. They wrote nothing, and can have no repair. */
  let superseded = 0;
  let [hasPending, hasDone, hasOtherProblem] = [false, false, false];

  async function suggestRepair(terminal: Pick<Terminal, 'note'>): Promise<string> {
    const flags = await replayed.findFlags();
    if (flags !== undefined) return `preview a repair: ${suggest(`events repair${flags} --dry-run`, repair ?? 'NAME')}`;
    for (const line of replayed.lines()) terminal.note(line);
    const byId = `events repair${sourceFlags({ tenant: filter.tenant })} --dry-run`;
    return `preview a repair of the replayed events above: ${suggest(byId, repair ?? 'NAME', 'SOURCE', 'ID')}`;
  }

  return {
    add({ event, skip }) {
      hasPending ||= skip === undefined || (skip.isExpected === true && skip.countsAs === undefined);
      hasDone ||= skip?.countsAs === 'done';
      const mayBeReplayed = skip?.countsAs === (repair === undefined ? 'done' : 'not checked');
      if (mayBeReplayed && replayed.add(event)) return;
      if (mayBeReplayed && event.inbox?.row.status === 'superseded') superseded += 1;
      hasOtherProblem ||= skip !== undefined && skip.isExpected !== true;
    },
    async conclude({ queued, isTrial, isComplete, isHistoryBehind }, terminal) {
      const repeat = isTrial
        ? 'check the data. Then repeat this command without --limit until nothing is unfinished.'
        : 'repeat this command until nothing is unfinished.';
      if (queued > 0) return repeat;

      const { idle, wrote, unknown } = await replayed.countWrites();
      // A repair has skipped every replayed event, whatever its replay wrote.
      const mayNeedRepair = (repair === undefined ? idle + unknown : replayed.count()) > 0;
      const preview = mayNeedRepair && !hasPending && !isHistoryBehind ? await suggestRepair(terminal) : undefined;
      if (replayed.count() + superseded > 0)
        terminal.note(
          `Replays: ${idle + superseded} wrote nothing with work.write, ${wrote} wrote, ${unknown} not recorded.`,
        );
      if (hasPending) return repeat;
      if (isHistoryBehind) return 'repeat this command once history has caught up.';
      if (preview !== undefined)
        return `${hasOtherProblem ? `${RESOLVE} Then ` : ''}check the data. Only if it is still wrong, ${preview}`;
      if (!isComplete) return RESOLVE;
      return hasDone ? 'check the data.' : undefined;
    },
  };
}
