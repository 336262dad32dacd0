import { METRICS, type MetricName, TOTALS_ONLY } from '../../lambda/contract.ts';
import { type DurationMs, days, type EpochMs, epochMs, hours, toIso } from '../../lambda/core/time.ts';
import type { MetricPeriod, Metrics, MetricWish } from '../aws/metrics.ts';

/**
 * What one source or all of them had in a period, duplicates first. Counts are summed; of what is measured now and then the
 * highest is given, if there is one.
 *
 * @param source Absent for the total.
 * @throws UserError when CloudWatch cannot be asked.
 */
export async function readStats(metrics: Metrics, now: EpochMs, source: string | undefined, last: DurationMs) {
  const period = periodOf(now, last);
  const names = source === undefined ? NAMES : NAMES.filter((name) => !TOTALS_ONLY.has(name));
  const wishes = names.map((name): MetricWish => ({ name, statistic: isGauge(name) ? 'Maximum' : 'Sum' }));
  const points = await metrics.read(wishes, source, period);
  const stats = wishes.map(({ name, statistic }, n) => {
    const values = points[n] ?? [];
    const value =
      statistic === 'Sum' ? values.reduce((sum, each) => sum + each, 0) : values.toSorted((a, b) => b - a)[0];
    return { name, statistic, value };
  });
  const sumOf = (name: MetricName): number => stats.find((stat) => stat.name === name)?.value ?? 0;
  const received = sumOf(METRICS.received);
  return {
    from: toIso(period.from),
    to: toIso(period.to),
    stats,
    /** Duplicates in percent of what was received; absent when nothing was. */
    duplicateRate: received === 0 ? undefined : (100 * sumOf(METRICS.duplicates)) / received,
  };
}

const NAMES: readonly MetricName[] = [
  METRICS.duplicates,
  ...Object.values(METRICS).filter((name) => name !== METRICS.duplicates),
];

/** What is measured now and then: a sum of it means nothing. */
const isGauge = (name: MetricName): boolean =>
  name.endsWith('Ms') || name === METRICS.outboxStuck || name === METRICS.missing;

/**
 * How long CloudWatch keeps data points of five minutes; older ones are of an hour.
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_GetMetricData.html
 */
const KEPT_BY_FIVE_MINUTES = days(63);

/** Up to here data points of a minute are few. */
const SHORT = hours(3);

/** Begins with a whole data point, so that none is cut. */
function periodOf(now: EpochMs, last: DurationMs): MetricPeriod {
  const stepSeconds = last <= SHORT ? 60 : last < KEPT_BY_FIVE_MINUTES ? 300 : 3600;
  const step = stepSeconds * 1000;
  return { from: epochMs(Math.floor((now - last) / step) * step), to: now, stepSeconds };
}
