/** The checks of alarms, and how they and the dashboard's checks read metrics. MiniStack can run none of them. */
import { CloudWatch, type MetricAlarm, type MetricDataQuery } from '@aws-sdk/client-cloudwatch';
import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { METRICS } from '../../../../lambda/contract.ts';
import { ensure } from '../checklist.ts';
import type { Receiver } from '../receiver.ts';

export interface Monitoring extends Pick<Receiver, 'stack' | 'waits' | 'output'> {
  readonly cloudWatch: CloudWatch;
  readonly logs: CloudWatchLogs;
}

const HOUR_MS = 3_600_000;

/** How far back a query reads to cover the whole run. */
export const RUN_MS = 3 * HOUR_MS;

/**
 * The least value that the earlier checks must have caused, by alarm. Zero requires only a data point. CloudWatch
 * accepts a query for a metric that does not exist, so only data shows that an alarm reads the right one. For an
 * expression, that holds for at least one of its metrics.
 */
export const CAUSED: Readonly<Record<string, number>> = {
  Parked: 1,
  NotAcknowledged: 1,
  ReceiveErrors: 1,
  'WrongSignature-forged': 1,
  OutboxOldest: 0,
  EventsQueueAge: 0,
};

export const openMonitoring = ({ stack, waits, output, session }: Receiver): Monitoring => ({
  stack,
  waits,
  output,
  cloudWatch: new CloudWatch(session.clientConfig()),
  logs: new CloudWatchLogs(session.clientConfig()),
});

export function checkDeadLetterAlarm(monitoring: Monitoring): Promise<string> {
  return monitoring.waits.forMetric(async () => {
    const state = (await readAlarms(monitoring)).get('EventsDlq')?.StateValue ?? 'missing';
    ensure(state === 'ALARM', `The alarm EventsDlq is ${state}, although an event is parked.`);
    return 'EventsDlq fired for the parked event.';
  });
}

/** `EventsDlq` can also fire for a dead letter that is still in its queue, so it does not show that the keeper counts. */
export function checkKeeperMetric(monitoring: Monitoring): Promise<string> {
  const Metric = { Namespace: monitoring.output('MetricNamespace'), MetricName: METRICS.parkedEvents };
  const query = { Id: 'parked', MetricStat: { Metric, Period: 300, Stat: 'Maximum' } };
  return monitoring.waits.forMetric(async () => {
    const [values = []] = await readSeries(monitoring, [query]);
    ensure(values.length > 0, "ParkedEvents has no data. Check the keeper's schedule and log.");
    ensure(Math.max(...values) > 0, 'ParkedEvents is 0, although an event is parked.');
    const state = (await readAlarms(monitoring)).get('KeeperSilent')?.StateValue ?? 'missing';
    // The alarm has no state until its warm-up has ended.
    ensure(
      ['OK', 'INSUFFICIENT_DATA'].includes(state),
      `The alarm KeeperSilent is ${state}, although the keeper reports.`,
    );
    const finding = state === 'OK' ? 'quiet' : 'still warming up, so it was not checked';
    return `ParkedEvents counted the parked event, and KeeperSilent is ${finding}.`;
  });
}

export async function checkAlarmExpressions(monitoring: Monitoring): Promise<string> {
  const alarms = await monitoring.waits.forEffect(() => readAlarms(monitoring));
  const missing = Object.keys(CAUSED).filter((name) => !alarms.has(name));
  ensure(missing.length === 0, `The stack lacks these alarms: ${missing.join(', ')}.`);

  await awaitAll(
    monitoring,
    [...alarms].map(([name, alarm]) => [name, () => evaluate(monitoring, alarm, CAUSED[name])]),
  );
  return `CloudWatch evaluated the queries of ${alarms.size} alarms. The ${Object.keys(CAUSED).length} that must have data have it.`;
}

async function evaluate(monitoring: Monitoring, alarm: MetricAlarm, atLeast: number | undefined): Promise<void> {
  const { Metrics: math = [], Namespace, MetricName, Dimensions, Period, Statistic, ExtendedStatistic } = alarm;
  const MetricStat = { Metric: { Namespace, MetricName, Dimensions }, Period, Stat: Statistic ?? ExtendedStatistic };
  // An alarm's queries return exactly one series.
  const [values = []] = await readSeries(monitoring, math.length > 0 ? math : [{ Id: 'metric', MetricStat }]);
  if (atLeast === undefined) return;
  ensure(values.length > 0, 'It has no data.');
  ensure(Math.max(...values) >= atLeast, `It never reached ${atLeast}.`);
}

/** The stack's alarms, by their name in the runbook. The stack has fewer than one page of them. */
async function readAlarms({ cloudWatch, stack }: Monitoring): Promise<ReadonlyMap<string, MetricAlarm>> {
  const prefix = `${stack}-`;
  const { MetricAlarms: alarms = [] } = await cloudWatch.describeAlarms({ AlarmNamePrefix: prefix, MaxRecords: 100 });
  return new Map(alarms.map((alarm) => [String(alarm.AlarmName).slice(prefix.length), alarm]));
}

/**
 * Reads whole hours that cover the run, because the longest period of an alarm is an hour.
 *
 * @returns The values of each query that returns data, in the order of the queries.
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_MetricDataResult.html
 */
export async function readSeries(
  { cloudWatch, waits }: Monitoring,
  queries: MetricDataQuery[],
): Promise<readonly (readonly number[])[]> {
  const end = Math.ceil(waits.now() / HOUR_MS) * HOUR_MS;
  const { MetricDataResults: results = [] } = await cloudWatch.getMetricData({
    StartTime: new Date(end - RUN_MS),
    EndTime: new Date(end),
    MetricDataQueries: queries,
  });
  return queries
    .filter(({ ReturnData }) => ReturnData !== false)
    .map((query) => {
      const { StatusCode, Values = [], Messages = [] } = results.find(({ Id }) => Id === query.Id) ?? {};
      ensure(StatusCode === 'Complete', `GetMetricData returned ${StatusCode}. ${Messages.map(({ Value }) => Value)}`);
      return Values;
    });
}

/** A read whose data can be late, and its name in the report. */
export type NamedRead = readonly [name: string, read: () => Promise<unknown>];

/** Repeats each read until it succeeds. @throws Error that lists those that never did. */
export function awaitAll({ waits }: Monitoring, reads: readonly NamedRead[]): Promise<void> {
  const pending = new Set(reads);
  return waits.forMetric(async () => {
    const problems: string[] = [];
    for (const entry of pending) {
      const [name, read] = entry;
      await read().then(
        () => pending.delete(entry),
        (error: Error) => problems.push(`${name}: ${error.message}`),
      );
    }
    ensure(problems.length === 0, problems.join('\n'));
  });
}
