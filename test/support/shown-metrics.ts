import { embeddedValues } from '../../packages/local/services/monitoring/embedded-metrics.ts';
import type { Metric, MetricValue } from '../../packages/local/services/monitoring/metric.ts';
import { createResolver } from '../../packages/local/stack/template/resolver.ts';
import { resourcesOf } from '../../packages/local/stack/template/resource-types.ts';
import { listOf, recordOf, type Template } from '../../packages/local/stack/template/template.ts';
import { firesAt, metricOf } from './alarm-over-time.ts';

/** An alarm from a template that evaluates a single period. */
export interface TemplateAlarm {
  /** The name without the stack name prefix, as in `docs/operations/runbook.md`. */
  readonly name: string;
  readonly metric: Metric;
  readonly statistic: string;
  readonly periodSeconds: number;
  readonly properties: Readonly<Record<string, unknown>>;
  readonly firesWithoutData: boolean;
}

export interface Shown {
  /** The alarms on a single metric and period. */
  readonly alarms: readonly TemplateAlarm[];
  /** The metrics on the dashboard, including the inputs of its math expressions. */
  readonly onDashboard: readonly Metric[];
}

/** Reads the metrics that a stack's dashboard and alarms use, with all references resolved. */
export function readShown(template: Template, place: { readonly region: string; readonly accountId: string }): Shown {
  const resolver = createResolver(template, place);
  const [dashboard] = resourcesOf(template, 'AWS::CloudWatch::Dashboard');
  const body = JSON.parse(resolver.text(dashboard?.properties['DashboardBody'], 'DashboardBody'));
  return {
    alarms: resourcesOf(template, 'AWS::CloudWatch::Alarm')
      .filter(({ properties }) => properties['Metrics'] === undefined && properties['EvaluationPeriods'] === 1)
      .map(({ logicalId, properties }) =>
        readAlarm(recordOf(resolver.resolve(properties, logicalId)), template.stackName),
      ),
    onDashboard: listOf(body.widgets)
      .flatMap((widget) => listOf(recordOf(recordOf(widget)['properties'])['metrics']))
      .flatMap((entry) => readEntry(listOf(entry))),
  };
}

function readAlarm(properties: Readonly<Record<string, unknown>>, stackName: string): TemplateAlarm {
  return {
    name: String(properties['AlarmName']).replace(`${stackName}-`, ''),
    metric: metricOf(properties),
    statistic: String(properties['Statistic']),
    periodSeconds: Number(properties['Period']),
    properties,
    firesWithoutData: properties['TreatMissingData'] === 'breaching',
  };
}

/**
 * Parses a widget's metric entry: namespace, name, then alternating dimension names and values. Skips math expressions.
 */
function readEntry(entry: readonly unknown[]): readonly Metric[] {
  const [namespace, name, ...pairs] = entry.filter((part) => typeof part === 'string');
  if (namespace === undefined || name === undefined) return [];
  const dimensions: Record<string, string> = {};
  for (let n = 0; n < pairs.length; n += 2) dimensions[pairs[n] ?? ''] = pairs[n + 1] ?? '';
  return [{ namespace, name, dimensions, unit: undefined }];
}

const AFTER_WARM_UP_MS = 3_600_000;

/** Whether an alarm fires, given all the values of one period. */
export const isFiring = ({ properties }: TemplateAlarm, values: readonly number[]): boolean =>
  firesAt(properties, () => values.map((value) => ({ atMs: AFTER_WARM_UP_MS, value })), AFTER_WARM_UP_MS);

/** Extracts the timestamped values of a metric from log lines. */
export const valuesIn = (
  lines: readonly (Readonly<Record<string, unknown>> | undefined)[],
  metric: Metric,
): readonly MetricValue[] => lines.flatMap((fields) => embeddedValues(fields, metric));

/** One metric of a log line in embedded metric format, with the dimension sets that the line gives it. */
export interface EmittedMetric {
  readonly namespace: string;
  readonly name: string;
  /** The dimension names and values of each dimension set. */
  readonly sets: readonly Readonly<Record<string, string>>[];
}

/** Returns the metrics that a log line emits, or none if the line is not in embedded metric format. */
export const emittedIn = (fields: Readonly<Record<string, unknown>> | undefined): readonly EmittedMetric[] =>
  listOf(recordOf(fields?.['_aws'])['CloudWatchMetrics'])
    .map(recordOf)
    .flatMap((directive) =>
      listOf(directive['Metrics'])
        .map(recordOf)
        .map((metric) => ({
          namespace: String(directive['Namespace']),
          name: String(metric['Name']),
          sets: listOf(directive['Dimensions']).map((names) =>
            Object.fromEntries(listOf(names).map((name) => [String(name), String(fields?.[String(name)])])),
          ),
        })),
    );
