import { type MetricName, SOURCE_DIMENSION, TOTALS_ONLY } from '../../contract.ts';
import { escapeControls } from '../../core/encoding/escape-controls.ts';

/** One value of one metric. */
export interface MetricValue {
  readonly name: MetricName;
  readonly value: number;
}

/** Values, and the source they belong to; without one there are the totals alone. */
export interface Measured {
  readonly source: string | undefined;
  readonly values: readonly MetricValue[];
}

export type Fields = Readonly<Record<string, string | number | undefined>>;

/** The log of a function: what is said at once is one line, its metrics included, because lines are paid for by the byte. */
export interface Log {
  write(level: 'INFO' | 'WARN' | 'ERROR', message: string, fields: Fields, measured?: Measured): void;
  /** A line of totals and nothing else. */
  measure(values: readonly MetricValue[]): void;
  /** Adds the request id to every message until the next call. */
  setRequestId(requestId: string): void;
}

/**
 * Lines go straight to the standard output: through `console` Lambda would wrap them in lines of its own, where
 * CloudWatch sees no metrics. Each is one line whatever texts of others are in it: JSON may hold U+2028 as it is, and there
 * are readers that end a line there.
 *
 * @param namespace of the metrics.
 */
export function createLog(namespace: string): Log {
  let requestId: string | undefined;
  const print = (line: object): void => void process.stdout.write(`${escapeControls(JSON.stringify(line))}\n`);
  return {
    write: (level, message, fields, measured) =>
      print({
        level,
        message,
        timestamp: new Date().toISOString(),
        requestId,
        ...fields,
        ...embed(namespace, measured),
      }),
    measure: (values) => print(embed(namespace, { source: undefined, values })),
    setRequestId: (id) => {
      requestId = id;
    },
  };
}

/**
 * Metrics as members of a line: by source and as a total, or as a total alone. No id ever becomes a dimension.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch_Embedded_Metric_Format_Specification.html
 */
function embed(namespace: string, { source, values }: Measured = { source: undefined, values: [] }): object {
  if (values.length === 0) return {};

  // One that was measured several times has a list of values.
  const members: Partial<Record<MetricName, number | number[]>> = {};
  for (const { name, value } of values) {
    const before = members[name];
    members[name] = before === undefined ? value : [before, value].flat();
  }
  const names = values.map(({ name }) => name).filter((name, n, all) => all.indexOf(name) === n);
  const isBySource = (name: MetricName): boolean => source !== undefined && !TOTALS_ONLY.has(name);
  const directives = [
    { Dimensions: [[SOURCE_DIMENSION], []], listed: names.filter(isBySource) },
    { Dimensions: [[]], listed: names.filter((name) => !isBySource(name)) },
  ];
  return {
    _aws: {
      Timestamp: Date.now(),
      CloudWatchMetrics: directives
        .filter(({ listed }) => listed.length > 0)
        .map(({ Dimensions, listed }) => ({
          Namespace: namespace,
          Dimensions,
          // Without units, which CloudWatch does not need: what a number means is in the metric's name.
          Metrics: listed.map((Name) => ({ Name })),
        })),
    },
    [SOURCE_DIMENSION]: source,
    ...members,
  };
}
