import type { HistoryBodies } from '../adapters/history/history-bodies.ts';
import type { HistoryTable } from '../adapters/history/history-table.ts';
import { HISTORY } from '../contract.ts';
import { partitionsOf, positionAt } from '../core/history/timeline.ts';
import type { Clock, Invocation } from '../core/ports.ts';
import { between, days, plus, seconds } from '../core/time.ts';

export interface CleanupDeps {
  readonly table: Pick<HistoryTable, 'query'>;
  readonly historyBodies: Pick<HistoryBodies, 'delete' | 'postponeCheck'>;
  readonly clock: Pick<Clock, 'now'>;
}

/** For each shard. All shards together stay within the SDK's 50 connections. */
const BODIES_AT_ONCE = 12;

/** Enough for one page. The next run continues where this one stops. */
const TIME_FOR_A_PAGE = seconds(2);

/** Deletes separately stored bodies that are past their retention and that no record refers to any more. */
export async function cleanUpBodies(
  { table, historyBodies, clock }: CleanupDeps,
  { endsAt }: Invocation,
): Promise<void> {
  const to = positionAt(clock.now());

  async function check(bodyId: string): Promise<void> {
    const references = await table.query({ index: HISTORY.bodyIndex, partition: bodyId, limit: 1 });
    if (references.length === 0) await historyBodies.delete(bodyId);
    else await historyBodies.postponeCheck(bodyId, plus(clock.now(), days(1)));
  }

  async function cleanUpShard(partition: string): Promise<void> {
    let from: string | undefined;
    while (between(clock.now(), endsAt) > TIME_FOR_A_PAGE) {
      const due = await table.query({ index: HISTORY.timeIndex, partition, from, to, limit: BODIES_AT_ONCE });
      await Promise.all(due.map(({ key }) => check(key)));
      if (due.length < BODIES_AT_ONCE) return;
      from = `${due.at(-1)?.position}0`;
    }
  }

  await Promise.all(partitionsOf('bodies').map(cleanUpShard));
}
