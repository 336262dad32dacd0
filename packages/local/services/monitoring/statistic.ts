/** Aggregates the values of one period. There is always at least one value. */
export type Statistic = (values: readonly number[]) => number;

const sum: Statistic = (values) => values.reduce((total, value) => total + value, 0);

const BY_NAME: Readonly<Record<string, Statistic | undefined>> = {
  Average: (values) => sum(values) / values.length,
  Maximum: (values) => values.reduce((one, other) => Math.max(one, other)),
  Minimum: (values) => values.reduce((one, other) => Math.min(one, other)),
  SampleCount: (values) => values.length,
  Sum: sum,
};

/**
 * Looks up a statistic by its CloudWatch name, or returns `undefined` if it is unsupported. Percentiles use the
 * nearest-rank method.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/Statistics-definitions.html
 */
export function statisticOf(name: string): Statistic | undefined {
  const percent = /^p(\d{1,2}(?:\.\d+)?|100)$/.exec(name)?.[1];
  if (percent === undefined) return BY_NAME[name];
  return (values) => {
    const sorted = values.toSorted((one, other) => one - other);
    return sorted[Math.max(0, Math.ceil((Number(percent) / 100) * sorted.length) - 1)] ?? Number.NaN;
  };
}
