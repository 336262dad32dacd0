/** Checks of a schedule's final state. Each returns the violations that it finds. */
import { TABLES } from '../../support/config.ts';
import type { State } from './state.ts';

/** How often an event was credited, or its receipt counted. */
export function countOf({ tables }: State, id: string, field: 'credits' | 'receipts'): number {
  const rows = [...(tables[TABLES.accounts]?.values() ?? [])];
  return Number(rows.find(({ accountId }) => accountId?.S === id)?.[field]?.N ?? 0);
}

/** Checks that each event was applied once, and that its message was consumed once. */
export const once =
  (...ids: readonly string[]) =>
  (state: State): readonly string[] =>
    ids.flatMap((id) =>
      (['credits', 'receipts'] as const).flatMap((field) => {
        const times = countOf(state, id, field);
        if (times === 1) return [];
        return [
          times === 0 ? `I2: the ${field} of ${id} are lost` : `I1: the ${field} of ${id} were applied ${times} times`,
        ];
      }),
    );

/** Checks that `e1` was applied between `least` and `most` times. */
export const times =
  (least: number, most: number) =>
  (state: State): readonly string[] => {
    const made = countOf(state, 'e1', 'credits');
    return made >= least && made <= most ? [] : [`I1: e1 was applied ${made} times, expected ${least} to ${most}`];
  };

/** Checks that exactly one of the events that report the same change was applied. */
export const oneOf =
  (...ids: readonly string[]) =>
  (state: State): readonly string[] => {
    const times = ids.reduce((sum, id) => sum + countOf(state, id, 'credits'), 0);
    return times === 1 ? [] : [`I1: one change was applied ${times} times`];
  };

/** Checks that `e1` was applied once, and that its twin `e2` was neither applied nor skipped. */
export function lateTwinIsParked(state: State): readonly string[] {
  const row = [...(state.tables[TABLES.inbox]?.values() ?? [])].find(({ id }) => id?.S?.endsWith('#e2'));
  const status = row?.['status']?.S;
  const isDecided = status === undefined || status === 'processed' || status === 'superseded';
  return [...once('e1')(state), ...oneOf('e1', 'e2')(state), ...(isDecided ? [`I2: the late twin is ${status}`] : [])];
}

/** Checks that the newest version is stored, and that no event was applied twice. */
export const newest =
  (last: string, ...ids: readonly string[]) =>
  (state: State): readonly string[] => {
    const rows = [...(state.tables[TABLES.accounts]?.values() ?? [])];
    const value = rows.find(({ accountId }) => accountId?.S === 'version')?.['value']?.S;
    return [
      ...(value === last ? [] : [`order: ${value} is stored, but ${last} is newer`]),
      ...ids.filter((id) => countOf(state, id, 'credits') > 1).map((id) => `I1: ${id} was applied more than once`),
    ];
  };

/** Checks that `e1` was applied once, plus at most once for each `inbox clear` that followed a commit of the event. */
export function onceAndWhenCleared(state: State): readonly string[] {
  const row = [...(state.tables[TABLES.inbox]?.values() ?? [])].find(({ id }) => id?.S?.endsWith('#e1'));
  const cleared = row?.['history']?.L?.filter(({ M: entry }) => entry?.['was']?.S === 'processed') ?? [];
  // Two clears of the same commit count as one.
  return times(1, 1 + new Set(cleared.map(({ M: entry }) => entry?.['processedAt']?.S)).size)(state);
}

/** Checks that the event was applied twice if `inbox clear` succeeded, and otherwise once. */
export const cleared =
  (id: string) =>
  (state: State): readonly string[] => {
    const isCleared = [...(state.tables[TABLES.inbox]?.values() ?? [])].some(({ history }) => history !== undefined);
    const made = countOf(state, id, 'credits');
    return made === (isCleared ? 2 : 1) ? [] : [`I2: ${id} was cleared, and applied ${made} times in total`];
  };

/** Reports the outbox rows, queue messages and unacknowledged deliveries that remain at the end. */
export function leftOver({ tables, owed, queues }: State): readonly string[] {
  const rows = [...(tables[TABLES.outbox]?.values() ?? [])].map(({ id }) => `the outbox row ${id?.S}`);
  const messages = Object.entries(queues).flatMap(([url, list]) => list.map(({ id }) => `${id} in ${url}`));
  return [...rows, ...messages, ...owed.map(({ body }) => body)].map((what) => `I4: ${what} is left over`);
}

/** Checks that the accounts have `expected` credits in total, and otherwise reports `anomaly`. */
export const total =
  (anomaly: string, expected: number, ...ids: readonly string[]) =>
  (state: State): readonly string[] => {
    const sum = ids.reduce((all, id) => all + countOf(state, id, 'credits'), 0);
    return sum === expected ? [] : [`${anomaly}: ${ids.join(' + ')} is ${sum}, expected ${expected}`];
  };
