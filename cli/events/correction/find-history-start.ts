/**
 * Finds the time from which history is complete.
 *
 * The current retention does not show that time, because a record keeps the retention that it was written with. After
 * `history.days` is raised, the oldest records show the shorter one. Once those are gone too, only the metrics show
 * that events were processed before the oldest record.
 */
import { HISTORY, METRICS } from '../../../lambda/contract.ts';
import { MAX_KEYS_AT_ONCE } from '../../../lambda/core/inbox/inbox-record.ts';
import { between, days, type EpochMs, epochMs } from '../../../lambda/core/time.ts';
import type { HistoryDays, HistoryRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import { eventPartitions, positionAt } from '../../../lambda/extensions/history/records/timeline.ts';
import type { HistorySpan } from '../../aws/inspection.ts';
import { periodOf } from '../../aws/metrics.ts';
import { isExpectedError } from '../../base/expected-error.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { deployedSources } from '../../toolkit/deployed-sources.ts';

export async function findHistoryStart(services: HistoryServices, span: HistorySpan): Promise<EpochMs> {
  const now = services.clock.now();
  const retainedFrom = (kept: HistoryDays): number => (kept === 'forever' ? 0 : now - days(kept));
  const configured = Math.max(span.createdAt, retainedFrom(span.days));
  const records = await readOldest(services, configured);
  // An erasure can create a record with a retention of its own.
  const shorter = records.filter((each) => each.erased === undefined && retainedFrom(each.days) > configured);
  const lastShorterAt = shorter.at(-1)?.receivedAt ?? 0;
  const raisedBy = records.find(({ receivedAt }) => receivedAt > lastShorterAt)?.receivedAt ?? now;
  const start = epochMs(Math.max(configured, ...shorter.map((each) => Math.min(retainedFrom(each.days), raisedBy))));
  const oldestAt = records[0]?.receivedAt ?? now;
  return oldestAt > start && (await mayHaveProcessed(services, start, oldestAt)) ? oldestAt : start;
}

/** The first records of each index partition, oldest first. Expired ones are included, because they are evidence too. */
async function readOldest({ history }: HistoryServices, from: number): Promise<readonly HistoryRecord[]> {
  const partitions = eventPartitions();
  const query = {
    index: HISTORY.timeIndex,
    from: positionAt(from),
    limit: Math.floor(MAX_KEYS_AT_ONCE / partitions.length),
  };
  const entries = await Promise.all(partitions.map((partition) => history.query({ ...query, partition })));
  const records = await history.readMany(entries.flat().map(({ key }) => key));
  return [...records.values()].sort((a, b) => a.receivedAt - b.receivedAt);
}

/** Whether a source with history processed an event in the period, or the metrics cannot be read. */
async function mayHaveProcessed(
  { deployment, clock }: HistoryServices,
  from: EpochMs,
  before: EpochMs,
): Promise<boolean> {
  const now = clock.now();
  const whole = periodOf(now, between(from, now));
  // The data point that contains `before` would count the oldest record itself.
  const period = { ...whole, to: epochMs(before - (before % (whole.stepSeconds * 1000))) };
  if (period.to <= period.from) return false;
  const sources = await deployedSources(deployment);
  const recorded = deployment.sourceNames.filter((name) => sources?.get(name)?.history !== false);
  try {
    const { read } = await deployment.metrics();
    const query = { name: METRICS.processed, statistic: 'Sum' } as const;
    const counts = await Promise.all(recorded.map((source) => read([query], source, period)));
    return counts.flat(2).some((count) => count > 0);
  } catch (error) {
    if (isExpectedError(error)) return true;
    throw error;
  }
}
