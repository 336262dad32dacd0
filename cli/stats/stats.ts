import { isGauge, METRICS, type MetricName, TOTALS_ONLY } from '../../lambda/contract.ts';
import type { SourceName } from '../../lambda/core/inbox/tenant-keys.ts';
import { toIso } from '../../lambda/core/time.ts';
import type { MetricPeriod, MetricQuery, Metrics } from '../aws/metrics.ts';

export interface Stat {
  readonly name: MetricName;
  /** The sum of a count or the maximum of a gauge. Absent for a gauge without data. */
  readonly value: number | undefined;
}

export interface Stats {
  /** Absent for the total over all sources. */
  readonly source: string | undefined;
  readonly from: string;
  readonly to: string;
  readonly stats: readonly Stat[];
  /** Duplicates as a percentage of received events. Absent if none were received. */
  readonly duplicateRate: number | undefined;
}

/** Reads the metrics of one source, or the totals. @throws UserError if CloudWatch is unavailable. */
export async function readStats(
  metrics: Metrics,
  period: MetricPeriod,
  source: SourceName | undefined,
  wanted: readonly MetricName[] = NAMES,
): Promise<Stats> {
  const names = source === undefined ? wanted : wanted.filter((name) => !TOTALS_ONLY.has(name));
  const queries = names.map((name): MetricQuery => ({ name, statistic: isGauge(name) ? 'Maximum' : 'Sum' }));
  const points = await metrics.read(queries, source, period);
  const stats = queries.map(({ name, statistic }, n) => {
    const values = points[n] ?? [];
    const value =
      statistic === 'Sum' ? values.reduce((sum, each) => sum + each, 0) : values.toSorted((a, b) => b - a)[0];
    return { name, value };
  });
  const received = metricValue(stats, METRICS.received);
  return {
    source,
    from: toIso(period.from),
    to: toIso(period.to),
    stats,
    duplicateRate: received === 0 ? undefined : (100 * metricValue(stats, METRICS.duplicates)) / received,
  };
}

export const metricValue = (stats: readonly Stat[], name: MetricName): number =>
  stats.find((stat) => stat.name === name)?.value ?? 0;

const NAMES: readonly MetricName[] = [
  METRICS.duplicates,
  ...Object.values(METRICS).filter((name) => name !== METRICS.duplicates),
];
