/** The checks that MiniStack cannot run, against a CloudWatch whose data is as late as AWS documents. */
import { readFileSync } from 'node:fs';
import { CloudWatch, type GetMetricDataInput, type MetricAlarm } from '@aws-sdk/client-cloudwatch';
import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { expect, it } from 'vitest';
import {
  CAUSED,
  checkAlarmExpressions,
  checkDeadLetterAlarm,
  checkKeeperMetric,
} from '../../../tools/verify-aws/checks/cloudwatch.ts';
import { answering, manualWaits } from './fake-aws.ts';

const plain = (name: string): MetricAlarm => ({ MetricName: name, Period: 300, Statistic: 'Sum' });

const math = (name: string): MetricAlarm => ({
  Metrics: [
    { Id: 'input', MetricStat: { Metric: { MetricName: 'Input' }, Period: 3600, Stat: 'Sum' }, ReturnData: false },
    { Id: 'result', Expression: name, ReturnData: true },
  ],
});

interface Differences {
  /** The data points of a metric or an expression. A string is the message of a failed query. */
  readonly series?: Readonly<Record<string, readonly number[] | string>>;
  readonly firesAfterMinutes?: number;
  readonly withoutAlarm?: string;
  readonly warmingUp?: string;
}

/** By default, a healthy stack whose data arrives after 15 minutes. */
function monitoringOf({ series: changes, firesAfterMinutes = 19, withoutAlarm, warmingUp }: Differences = {}) {
  const waits = manualWaits();
  const series: Differences['series'] = {
    ...Object.fromEntries(Object.entries(CAUSED).map(([name, least]) => [name, [0, least]])),
    ...changes,
  };
  const names = [...Object.keys(CAUSED), 'EventsDlq', 'KeeperSilent', 'WorkErrors'].filter(
    (name) => name !== withoutAlarm,
  );
  const cloudWatch = answering(new CloudWatch({ region: 'eu-central-1' }), {
    DescribeAlarms: () => ({
      MetricAlarms: names.map((name) => ({
        ...(/Signature|Age/.test(name) ? math(name) : plain(name)),
        AlarmName: `Verify-${name}`,
        StateValue: name === 'EventsDlq' && waits.minutes() >= firesAfterMinutes ? 'ALARM' : 'OK',
        ...(name === warmingUp && { StateValue: 'INSUFFICIENT_DATA' }),
      })),
    }),
    GetMetricData: ({ MetricDataQueries: queries = [], StartTime, EndTime }: GetMetricDataInput) => ({
      MetricDataResults: queries
        .filter(({ ReturnData }) => ReturnData !== false)
        .map(({ Id, Expression, MetricStat }) => {
          const data = series[Expression ?? String(MetricStat?.Metric?.MetricName)] ?? [];
          if (typeof data === 'string') return { Id, StatusCode: 'InternalError', Messages: [{ Value: data }] };
          const coversRun = Number(StartTime) <= Date.UTC(2026, 0, 1, 10) && Number(EndTime) >= waits.now();
          return { Id, StatusCode: 'Complete', Values: coversRun && waits.minutes() >= 15 ? data : [] };
        }),
    }),
  });
  const logs = answering(new CloudWatchLogs({ region: 'eu-central-1' }), {});
  return { stack: 'Verify', waits, cloudWatch, logs, output: () => 'Oncehook/Verify' };
}

it('waits for a dead-letter alarm that fires after 20 minutes', async () => {
  expect(await checkDeadLetterAlarm(monitoringOf({ firesAfterMinutes: 20 }))).toContain('fired');
});

it.each([
  [{ firesAfterMinutes: 21 }, 'is OK'],
  [{ withoutAlarm: 'EventsDlq' }, 'is missing'],
])('fails the dead-letter alarm with %j', async (differences, problem) => {
  await expect(checkDeadLetterAlarm(monitoringOf(differences))).rejects.toThrow(problem);
});

it("waits for the keeper's count of the parked event", async () => {
  expect(await checkKeeperMetric(monitoringOf({ series: { ParkedEvents: [0, 1] } }))).toContain('counted');
});

it.each([
  [{}, 'KeeperSilent is quiet.'],
  [{ warmingUp: 'KeeperSilent' }, 'KeeperSilent is still warming up, so it was not checked.'],
])("with %j, reports of the keeper's alarm: %s", async (differences, report) => {
  expect(await checkKeeperMetric(monitoringOf({ series: { ParkedEvents: [1] }, ...differences }))).toContain(report);
});

it.each([
  [{}, 'has no data'],
  [{ series: { ParkedEvents: [0, 0] } }, 'is 0'],
  [{ series: { ParkedEvents: [1] }, withoutAlarm: 'KeeperSilent' }, 'KeeperSilent is missing'],
])("fails the keeper's metric with %j", async (differences, problem) => {
  await expect(checkKeeperMetric(monitoringOf(differences))).rejects.toThrow(problem);
});

it('accepts late data, and an alarm without data if nothing caused any', async () => {
  expect(await checkAlarmExpressions(monitoringOf())).toContain('the queries of 9 alarms');
});

it.each([
  [{ series: { EventsQueueAge: [] } }, 'EventsQueueAge: It has no data.'],
  [{ series: { 'WrongSignature-forged': [0, 0] } }, 'WrongSignature-forged: It never reached 1.'],
  [{ series: { WorkErrors: 'Bad query' } }, 'WorkErrors: GetMetricData returned InternalError. Bad query'],
  [{ withoutAlarm: 'Parked' }, 'The stack lacks these alarms: Parked.'],
])('fails the alarm expressions with %j', async (differences, problem) => {
  await expect(checkAlarmExpressions(monitoringOf(differences))).rejects.toThrow(new Error(problem));
});

it.each([...Object.keys(CAUSED), 'EventsDlq'])('expects the alarm %s by its name in the runbook', (name) => {
  const runbook = readFileSync(new URL('../../../../docs/operations/runbook.md', import.meta.url), 'utf8');

  expect(runbook).toMatch(new RegExp(`^#+ ${name.split('-')[0]}$`, 'm'));
});
