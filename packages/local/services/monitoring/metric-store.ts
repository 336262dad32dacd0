import { days } from '../../../../lambda/core/time.ts';
import { type JournalEntry, openJournal } from '../../base/journal.ts';
import type { LogFeed } from '../../functions/log-feed.ts';
import { recordOf } from '../../stack/template/template.ts';
import { embeddedValues, metricFieldsOf } from './embedded-metrics.ts';
import type { Metric, MetricValue } from './metric.ts';

/** Covers the console's longest period, which is 30 days and one step. */
const KEPT = days(31);

/** Keeps the metrics of the functions' log lines, which outlast those lines, and returns a function that reads one. */
export function openMetricStore(
  logs: Pick<LogFeed, 'subscribe'>,
  dataDirectory: string | undefined,
): (metric: Metric) => readonly MetricValue[] {
  const lines: JournalEntry[] = [];
  const isRecent = (line: JournalEntry): boolean => Number(recordOf(line['_aws'])['Timestamp']) > Date.now() - KEPT;
  const add = openJournal(dataDirectory, 'metrics.jsonl', (line) => lines.push(line), isRecent);
  logs.subscribe(({ from, fields }) => {
    if (from === 'function' && fields?.['_aws'] !== undefined) add(metricFieldsOf(fields));
  });
  return (metric) => lines.flatMap((line) => (metric.name in line ? embeddedValues(line, metric) : []));
}
