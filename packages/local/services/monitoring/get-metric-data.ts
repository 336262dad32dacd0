import type { ServiceError } from '../../gateway/protocols/gateway-service.ts';
import { listOf, recordOf } from '../../stack/template/template.ts';
import type { Metric, MetricValue } from './metric.ts';
import { type MetricQuery, readMetricQuery } from './metric-query.ts';

const MINUTE_MS = 60_000;

/**
 * The maximum number of queries per request.
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_GetMetricData.html
 */
const MAX_QUERIES = 500;

/** A time range in epoch milliseconds. `from` is inclusive and `to` is exclusive. */
interface Span {
  readonly from: number;
  readonly to: number;
}

/** Serves one `GetMetricData` request, without pagination. */
export async function getMetricData(
  input: Readonly<Record<string, unknown>>,
  valuesOf: (metric: Metric) => Promise<readonly MetricValue[]>,
): Promise<Readonly<Record<string, unknown>> | ServiceError> {
  const [from, to] = [Number(input['StartTime']) * 1000, Number(input['EndTime']) * 1000];
  if (!(from < to)) return { code: 'ValidationException', message: 'StartTime must be before EndTime' };
  const asked = listOf(input['MetricDataQueries']).map(recordOf);
  if (asked.length < 1 || asked.length > MAX_QUERIES)
    return { code: 'ValidationException', message: `MetricDataQueries must have from 1 to ${MAX_QUERIES} entries` };
  const queries: MetricQuery[] = [];
  for (const each of asked) {
    const query = readMetricQuery(each);
    if ('code' in query) return query;
    queries.push(query);
  }

  const isAscending = input['ScanBy'] === 'TimestampAscending';
  const shown = queries.filter((_, n) => asked[n]?.['ReturnData'] !== false);
  const results = shown.map(async (query) => {
    const points = pointsOf(query, await valuesOf(query.metric), { from, to });
    const ordered = isAscending ? points : points.toReversed();
    return {
      Id: query.id,
      Label: query.label,
      Timestamps: ordered.map(({ atMs }) => atMs / 1000),
      Values: ordered.map(({ value }) => value),
      StatusCode: 'Complete',
    };
  });
  return { MetricDataResults: await Promise.all(results), Messages: [] };
}

/**
 * Returns one data point for each period that has values, oldest first. Periods are aligned to the start time, rounded
 * down to the minute (or to the period, if that is shorter).
 */
function pointsOf(
  { periodMs, statistic }: MetricQuery,
  values: readonly MetricValue[],
  { from, to }: Span,
): readonly MetricValue[] {
  const step = Math.min(periodMs, MINUTE_MS);
  const start = Math.floor(from / step) * step;
  const periods = new Map<number, number[]>();
  for (const { atMs, value } of values) {
    if (atMs < start || atMs >= to) continue;
    periods.getOrInsert(Math.floor((atMs - start) / periodMs), []).push(value);
  }
  return [...periods]
    .sort(([one], [other]) => one - other)
    .map(([n, those]) => ({ atMs: start + n * periodMs, value: statistic(those) }));
}
