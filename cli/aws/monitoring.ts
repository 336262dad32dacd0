import {
  CloudWatchClient,
  type DescribeAlarmsInput,
  type MetricAlarm,
  paginateDescribeAlarms,
} from '@aws-sdk/client-cloudwatch';
import type { Alarm } from '../base/views.ts';
import { clientConfig, type DeploymentTarget } from './deployment-target.ts';
import { withExplainedErrors } from './explain-error.ts';
import { createSeriesReader, type SeriesReader } from './metrics.ts';
import { receiverOf } from './resources.ts';
import { readStack } from './stack.ts';

/** A receiver's time series and alarms. Both methods throw a UserError if CloudWatch is unavailable. */
export interface Monitoring {
  readonly readSeries: SeriesReader;
  /** Empty for the local emulator, which does not evaluate alarms. */
  firingAlarms(): Promise<readonly Alarm[]>;
}

export function createMonitoring(target: DeploymentTarget, namespace: string): Monitoring {
  const client = new CloudWatchClient(clientConfig(target, 'cloudwatch'));
  const isLocal = target.kind === 'local';
  let prefix: string | undefined;
  return {
    readSeries: createSeriesReader(client, namespace, isLocal),
    firingAlarms: () =>
      withExplainedErrors(
        { service: 'cloudwatch', action: 'DescribeAlarms', resource: 'this account', isLocal },
        async () => {
          if (isLocal) return [];
          prefix ??= await alarmPrefix(target);
          return ownAlarms(await listAlarms(client, { AlarmNamePrefix: prefix, StateValue: 'ALARM' }), prefix);
        },
      ),
  };
}

export async function listAlarms(client: CloudWatchClient, input: DescribeAlarmsInput): Promise<MetricAlarm[]> {
  const pages = await Array.fromAsync(paginateDescribeAlarms({ client }, input));
  return pages.flatMap((page) => page.MetricAlarms ?? []);
}

/** Alarms are named `<stack>[-<receiver>]-<alarm>`. */
export async function alarmPrefix(target: Extract<DeploymentTarget, { kind: 'stack' }>): Promise<string> {
  const { outputs } = await readStack(clientConfig(target, 'cloudformation'), target.stack);
  const receiver = receiverOf(target.stack, outputs, target.receiver);
  const stack = /:stack\/([^/]+)/.exec(target.stack)?.[1] ?? target.stack;
  return receiver === '' ? `${stack}-` : `${stack}-${receiver}-`;
}

/**
 * Keeps only this receiver's alarms. The prefix `Shop-` also matches alarms of the stack `Shop-staging`. Each
 * description starts with the alarm's short name, so an alarm is kept only if that name directly follows the prefix.
 */
export const ownAlarms = (alarms: readonly MetricAlarm[], prefix: string): readonly Alarm[] =>
  alarms.flatMap(({ AlarmName: name = '', AlarmDescription: text = '', StateUpdatedTimestamp: since }) => {
    const [, kind, severity = '', description = ''] = /^(\w+)\. Severity: (\w+)\. (.*)$/s.exec(text) ?? [];
    if (kind === undefined || !name.startsWith(prefix + kind)) return [];
    return [{ name: name.slice(prefix.length), severity, description, since: since?.toISOString() }];
  });
