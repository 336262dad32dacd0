import {
  type CloudWatchClient,
  GetMetricDataCommand,
  type GetMetricDataCommandInput,
} from '@aws-sdk/client-cloudwatch';
import { type MetricName, SOURCE_DIMENSION } from '../../lambda/contract.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import { explaining } from './explain-error.ts';

export interface MetricWish {
  readonly name: MetricName;
  readonly statistic: 'Sum' | 'Maximum';
}

export interface MetricPeriod {
  readonly from: EpochMs;
  readonly to: EpochMs;
  /** Whole seconds of one data point. */
  readonly stepSeconds: number;
}

export type Metrics = ReturnType<typeof createCloudWatchMetrics>;

/** The metrics in CloudWatch. */
export const createCloudWatchMetrics = (
  client: Pick<CloudWatchClient, 'send'>,
  namespace: string,
  isLocal: boolean,
) => ({
  /**
   * Data points in no order, in the order of the wishes; none where nothing was measured.
   *
   * @param source Absent for the total over all sources.
   * @throws UserError when CloudWatch cannot be asked.
   */
  read: (
    wishes: readonly MetricWish[],
    source: string | undefined,
    period: MetricPeriod,
  ): Promise<readonly (readonly number[])[]> =>
    explaining(
      { service: 'cloudwatch', action: 'GetMetricData', resource: `the metrics of ${namespace}`, isLocal },
      async () => {
        const points: number[][] = wishes.map(() => []);
        let next: string | undefined;
        do {
          const answer = await client.send(
            new GetMetricDataCommand({
              ...buildQuery(namespace, wishes, source, period),
              ...(next === undefined ? {} : { NextToken: next }),
            }),
          );
          for (const { Id: id = '', Values: values = [] } of answer.MetricDataResults ?? []) {
            points[Number(id.slice(1))]?.push(...values);
          }
          next = answer.NextToken;
        } while (next !== undefined);
        return points;
      },
    ),
});

/** @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_GetMetricData.html */
const buildQuery = (
  namespace: string,
  wishes: readonly MetricWish[],
  source: string | undefined,
  { from, to, stepSeconds }: MetricPeriod,
): GetMetricDataCommandInput => ({
  StartTime: new Date(from),
  EndTime: new Date(to),
  MetricDataQueries: wishes.map(({ name, statistic }, n) => ({
    // Ids begin with a lower-case letter.
    Id: `m${n}`,
    MetricStat: {
      Metric: {
        Namespace: namespace,
        MetricName: name,
        Dimensions: source === undefined ? [] : [{ Name: SOURCE_DIMENSION, Value: source }],
      },
      Period: stepSeconds,
      Stat: statistic,
    },
  })),
});
