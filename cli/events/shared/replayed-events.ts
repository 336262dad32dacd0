/**
 * A replayed event no longer matches the application that went wrong, and must not: its replay may have corrected the
 * data. This finds the filters that select such events again, by the time of their replays.
 *
 * If they were listed under their old release, a script that passes the list to `replay` or `repair` would apply them
 * twice. Even a replay that wrote nothing is not repaired automatically, because another may have corrected its item.
 */

import { chunksOf } from '../../../lambda/core/chunks.ts';
import { MAX_KEYS_AT_ONCE } from '../../../lambda/core/inbox/inbox-record.ts';
import { isRepairSource } from '../../../lambda/core/repair.ts';
import { type EpochMs, epochMs, toIso } from '../../../lambda/core/time.ts';
import { unavailable } from '../../base/expected-error.ts';
import { shellWord } from '../../base/printable.ts';
import { sourceFlags } from '../../base/source-filter.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type EventStatus, type RecordedEvent, splitKey, statusOf } from '../../records/event-summary.ts';
import { nameOf } from '../../records/report.ts';
import type { EventFilter } from '../../records/search-history.ts';
import { selectApplied, wasReplayed } from './select-applied.ts';

export interface ReplayedEvents {
  /** Keeps the event if a replay has applied it in place of a selected application, and returns whether it did. */
  add(event: RecordedEvent): boolean;
  count(): number;
  /** A line for each event, for when no filter selects exactly these. */
  lines(): readonly string[];
  /** Counts the replays by their recorded effects. The absence of effects is no evidence that nothing was written. */
  countWrites(): Promise<Readonly<Record<'idle' | 'wrote' | 'unknown', number>>>;
  /**
   * The options that select the events, or `undefined` if they would select another one too, such as an old event that
   * was retried during the replay.
   *
   * @param isNarrow Starts at the first receipt, so that the search does not read all of history.
   */
  findFlags(isNarrow?: boolean): Promise<string | undefined>;
}

/** When a replayed event was received, last cleared and last applied. Only the clear has the operator's time. */
interface Replay extends Record<'receivedAt' | 'clearedAt' | 'appliedAt', number> {
  readonly token: string;
}

const ENDED: readonly EventStatus[] = ['processed', 'superseded', 'ignored', 'discarded', 'archived'];

export function createReplayedEvents(services: HistoryServices, filter: EventFilter): ReplayedEvents {
  const replays = new Map<string, Replay>();
  const bound = (pick: typeof Math.min, time: Exclude<keyof Replay, 'token'>): EpochMs =>
    epochMs([...replays.values()].map((each) => each[time]).reduce((a, b) => pick(a, b)));

  return {
    add(event) {
      const { key, receivedAt } = event.record;
      const { application, clears } = event.inbox?.row ?? {};
      if (application === undefined || isRepairSource(splitKey(key).source) || !wasReplayed(event, filter))
        return false;
      const { at: appliedAt, token } = application;
      replays.set(key, { receivedAt, clearedAt: clears?.at(-1)?.at ?? 0, appliedAt, token });
      return true;
    },
    count: () => replays.size,
    lines: () => [...replays.keys()].map((key) => `Replayed: ${nameOf(splitKey(key))}`),
    async countWrites() {
      const counts = { idle: 0, wrote: 0, unknown: 0 };
      for (const page of chunksOf([...replays.keys()], MAX_KEYS_AT_ONCE)) {
        const recorded = await services.history.readManyEffects(page).catch(unavailable);
        for (const key of page) {
          const { writes, omitted } = recorded?.get(key)?.find(({ token }) => token === replays.get(key)?.token) ?? {};
          counts[!writes || omitted !== 0 ? 'unknown' : writes.length === 0 ? 'idle' : 'wrote'] += 1;
        }
      }
      return counts;
    },
    async findFlags(isNarrow = false) {
      const { source, tenant, type, tag } = filter;
      const [lastCleared, lastApplied] = [bound(Math.max, 'clearedAt'), bound(Math.max, 'appliedAt')];
      const period = {
        from: isNarrow ? bound(Math.min, 'receivedAt') : filter.from,
        // This leaves out the new events that arrived during the replay.
        to: bound(Math.max, 'receivedAt'),
        appliedAfter: bound(Math.min, 'appliedAt'),
        // A period that ends before a clear omits the event, and this machine's clock may be ahead of Lambda's.
        appliedBefore: epochMs(Math.max(lastApplied, lastCleared + 1)),
      };
      // In that case, the period may not be over for Lambda, so an unfinished event can still join it.
      const canJoin = (event: RecordedEvent): boolean => lastCleared > lastApplied && !ENDED.includes(statusOf(event));
      const isOther = (event: RecordedEvent): boolean =>
        canJoin(event) || (event.inbox?.row.application !== undefined && !wasReplayed(event, filter));
      for await (const page of selectApplied(services, { source, tenant, type, tag, ...period }, canJoin))
        if (page.some(isOther)) return undefined;
      return flagsOf({ source, tenant, type, tag, ...period });
    },
  };
}

function flagsOf({ type, tag, from, to, appliedAfter, appliedBefore, ...sources }: EventFilter): string {
  const values = { type, tag, from, to, 'applied-after': appliedAfter, 'applied-before': appliedBefore };
  const flags = Object.entries(values).flatMap(([flag, value]) =>
    value === undefined ? [] : ` --${flag} ${typeof value === 'string' ? shellWord(value) : toIso(value)}`,
  );
  return [sourceFlags(sources), ...flags].join('');
}
