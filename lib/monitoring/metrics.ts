import { type IMetric, MathExpression, Metric, type MetricOptions, Stats } from 'aws-cdk-lib/aws-cloudwatch';
import { isGauge, METRICS, type MetricName, SOURCE_DIMENSION, TOTALS_ONLY } from '../../lambda/contract.ts';
import { UserError } from '../../lambda/core/user-error.ts';

/** The custom metrics that a receiver's functions emit. */
export type OwnMetrics = ReturnType<typeof metricsIn>;

/**
 * Creates metrics in a namespace, with the CDK's default period of five minutes. Use labels only in widgets, because a
 * label turns an alarm's metric into an expression.
 */
export function metricsIn(namespace: string) {
  /** The sum over all sources, which is emitted without a dimension. */
  const total = (metricName: MetricName, options?: MetricOptions): Metric =>
    new Metric({ namespace, metricName, statistic: Stats.SUM, ...options });
  /** The sum for one source. */
  const forSource = (metricName: MetricName, source: string, options?: MetricOptions): Metric =>
    total(metricName, { dimensionsMap: { [SOURCE_DIMENSION]: source }, label: source, ...options });

  return {
    total,
    forSource,
    /** A metric with its usual statistic. @throws UserError for a series that is never emitted. */
    named(name: MetricName, source: string | undefined): Metric {
      const names = Object.values(METRICS);
      if (!names.includes(name)) throw new UserError(`unknown metric ${name}; the metrics are ${names.join(', ')}`);
      if (source !== undefined && TOTALS_ONLY.has(name)) throw new UserError(`${name} is not reported per source`);
      return total(name, {
        statistic: isGauge(name) ? Stats.MAXIMUM : Stats.SUM,
        ...(source !== undefined && { dimensionsMap: { [SOURCE_DIMENSION]: source } }),
      });
    },
    /** The highest value over all sources in a period. */
    highest: (metricName: MetricName, label?: string): Metric =>
      total(metricName, { statistic: Stats.MAXIMUM, ...(label !== undefined && { label }) }),
    /** A percentile over all sources. */
    percentile: (metricName: MetricName, percent: number, label: string): Metric =>
      total(metricName, { statistic: Stats.percentile(percent), label }),
    /** Duplicates as a percentage of received events, for one source or all. It is 0 when nothing was received. */
    duplicateRate(source?: string): IMetric {
      const of = (metricName: MetricName) => (source === undefined ? total(metricName) : forSource(metricName, source));
      // IDs must be unique within a widget and use only a-z, 0-9 and _. Source names have no _, so the suffixes cannot
      // collide.
      const suffix = source === undefined ? '' : `_${source.replaceAll('-', '_')}`;
      const [duplicates, received] = [`duplicates${suffix}`, `received${suffix}`];

      return new MathExpression({
        label: source ?? 'Duplicates, % of received',
        expression: `IF(${received} > 0, 100 * ${duplicates} / ${received}, 0)`,
        usingMetrics: { [duplicates]: of(METRICS.duplicates), [received]: of(METRICS.received) },
      });
    },
  };
}
