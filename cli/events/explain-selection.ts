/** Shows what `events repair` and `events replay` understood and selected, before they ask. */

import { matchesApplication } from '../../lambda/core/inbox/application.ts';
import { isRepairSource } from '../../lambda/core/repair.ts';
import { type EpochMs, epochMs, toIso } from '../../lambda/core/time.ts';
import { isExpectedError } from '../base/expected-error.ts';
import type { Terminal } from '../base/ports.ts';
import { printable } from '../base/printable.ts';
import type { HistoryServices } from '../records/event-services.ts';
import { type RecordedEvent, splitKey, typeOf } from '../records/event-summary.ts';
import { countOf, nameOf } from '../records/report.ts';
import { shownType } from '../records/shown-text.ts';
import type { Explanation } from './bulk.ts';
import { checkHistoryStart } from './history-start.ts';
import type { WatchedFilter } from './watch-filter.ts';

/** The selected events of one release and type. */
interface Group {
  readonly release: string | undefined;
  readonly type: string;
  readonly count: number;
  readonly first: EpochMs;
  readonly last: EpochMs;
}

export interface SelectionKind {
  readonly verb: 'Repair' | 'Replay';
  /** Set if the operator named the events, so that none can be missing. */
  readonly isNamed?: boolean;
  /** A time that no selected application precedes, if that is known without a filter. */
  readonly startsAt?: EpochMs | undefined;
}

export function explainSelection(
  { verb, isNamed, startsAt }: SelectionKind,
  services: HistoryServices,
  { filter, explainNoMatch }: WatchedFilter,
  terminal: Pick<Terminal, 'note'>,
): Explanation<RecordedEvent> {
  const groups = new Map<string, Group>();
  const counts = { done: 0, unfinished: 0, 'not checked': 0, 'left out': 0 };
  let hasMatch = false;
  let firstAt: EpochMs | undefined;

  async function printGroups(): Promise<void> {
    const deployed = await services.deployment.release().catch((error: unknown) => {
      if (isExpectedError(error)) return undefined;
      throw error;
    });
    terminal.note(deployed === undefined ? 'The deployed release is unknown. Selected:' : 'Selected:');
    let ofDeployed = 0;
    for (const { release, type, count, first, last } of [...groups.values()].sort((a, b) => a.first - b.first)) {
      const isDeployed = release !== undefined && release === deployed;
      if (isDeployed) ofDeployed += count;
      const name = `${printable(release ?? 'unknown')}${isDeployed ? ' (deployed)' : ''}`;
      terminal.note(`  release ${name}, ${printable(type)}: ${countOf(count)}, applied ${periodOf(first, last)}`);
    }
    if (verb === 'Repair' && ofDeployed > 0 && !isRepairSource(filter.source ?? '')) {
      terminal.note(
        `Warning: the deployed release applied ${countOf(ofDeployed)} of this selection. If it has the fix, the repair changes events that are correct.`,
      );
    }
  }

  return {
    add({ event: { record, inbox }, skip }) {
      const progress = skip?.countsAs ?? 'unfinished';
      counts[progress] += 1;
      // No filter lists these events, so each one is named.
      if (progress === 'not checked' && inbox !== undefined)
        terminal.note(`Not checked: ${nameOf(splitKey(record.key))}`);
      hasMatch ||= inbox !== undefined;
      const application = inbox?.row.application;
      if (!matchesApplication(application, filter) || application === undefined) return;
      const { release, at } = application;
      firstAt = epochMs(Math.min(firstAt ?? at, at));
      if (progress === 'left out') return;
      const type = shownType(typeOf({ record, inbox }));
      const key = JSON.stringify([release, type]);
      const { count = 0, first = at, last = at } = groups.get(key) ?? {};
      groups.set(key, {
        release,
        type,
        count: count + 1,
        first: epochMs(Math.min(first, at)),
        last: epochMs(Math.max(last, at)),
      });
    },
    async print() {
      const { appliedAfter, appliedBefore, from, to } = filter;
      terminal.note(
        `Period (UTC, inclusive): applied ${periodOf(appliedAfter, appliedBefore)}, received ${periodOf(from, to)}.`,
      );
      if (groups.size > 0) await printGroups();
      if (!hasMatch && isNamed !== true) {
        await explainNoMatch(terminal);
        if (verb === 'Replay') terminal.note('An event that has been replayed no longer matches.');
      }
      const parts = Object.entries(counts).filter(([progress, count]) => progress !== 'left out' || count > 0);
      terminal.note(`Before this run: ${parts.map(([progress, count]) => `${count} ${progress}`).join(', ')}.`);
      if (isNamed === true) return true;
      const since = epochMs(Math.max(appliedAfter ?? 0, startsAt ?? 0));
      return checkHistoryStart(services, { ...filter, appliedAfter: since }, firstAt, terminal);
    },
  };
}

function periodOf(first: EpochMs | undefined, last: EpochMs | undefined): string {
  if (first === undefined) return last === undefined ? 'at any time' : `up to ${toIso(last)}`;
  return `from ${toIso(first)}${last === undefined ? '' : ` to ${toIso(last)}`}`;
}
