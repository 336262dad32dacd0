import { LOG_FIELDS, type MetricName, SOURCE_DIMENSION, TOTALS_ONLY } from '../../contract.ts';
import { escapeControls } from '../../core/encoding/escape-controls.ts';
import { inboxKey } from '../../core/inbox/inbox-key.ts';
import { tenantOfKey, withoutTenant } from '../../core/inbox/tenant-keys.ts';

/** One value of one metric. */
export interface MetricValue {
  readonly name: MetricName;
  readonly value: number;
}

/** Metric values and their source. Without a source, only the totals are reported. */
export interface Measured {
  readonly source: string | undefined;
  readonly values: readonly MetricValue[];
}

export type Fields = Readonly<Record<string, string | number | undefined>>;

/** A function's structured log. A message and its metrics share one line, because CloudWatch charges by the byte. */
export interface Log {
  write(level: 'INFO' | 'WARN' | 'ERROR', message: string, fields: Fields, measured?: Measured): void;
  /** Writes a line that contains only metric totals. */
  measure(values: readonly MetricValue[]): void;
  /** Adds the request id to every message until the next call. */
  setRequestId(requestId: string): void;
}

/**
 * Creates a log that writes directly to stdout. With `console`, Lambda would add a prefix to each line, and CloudWatch
 * would not extract its metrics. Control characters are escaped so that each entry stays on one line: JSON allows a raw
 * U+2028, which some readers treat as a line break.
 *
 * @param namespace The CloudWatch namespace of the metrics.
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
        ...withTenantField(fields),
        ...embed(namespace, measured),
      }),
    measure: (values) => print(embed(namespace, { source: undefined, values })),
    setRequestId: (id) => {
      requestId = id;
    },
  };
}

/** Moves the tenant out of a qualified source, or copies it from a message's ID, so that one query finds all its lines. */
function withTenantField(fields: Fields): Fields {
  const { source, eventId = '', messageId = '' } = fields;
  const tenant = tenantOfKey(source === undefined ? `${messageId}` : inboxKey(`${source}`, `${eventId}`));
  if (tenant === undefined) return fields;
  return { ...fields, source: source && withoutTenant(`${source}`), [LOG_FIELDS.tenant]: tenant };
}

/**
 * Builds the embedded metric fields of a log line. Each metric is reported as a total, and most also by source. IDs and
 * tenants are never used as dimensions.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch_Embedded_Metric_Format_Specification.html
 */
function embed(namespace: string, { source, values }: Measured = { source: undefined, values: [] }): object {
  if (values.length === 0) return {};

  // A metric that was measured several times gets an array of values.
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
          // Units are optional, and are omitted because the metric's name includes its unit.
          Metrics: listed.map((Name) => ({ Name })),
        })),
    },
    [SOURCE_DIMENSION]: source && withoutTenant(source),
    ...members,
  };
}
