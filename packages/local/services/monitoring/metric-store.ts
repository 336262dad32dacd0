import { days } from '../../../../lambda/core/time.ts';
import { type JournalEntry, openJournal } from '../../base/journal.ts';
import type { LogFeed } from '../../functions/log-feed.ts';
import { recordOf } from '../../stack/template/template.ts';
import { embeddedValues, metricFieldsOf } from './embedded-metrics.ts';
import type { Metric, MetricValue } from './metric.ts';

/** Covers the console's longest period, which is 30 days and one step. */
const KEPT = days(31);

/** Bounds the memory and the file, which a load test or a loop of retries would otherwise fill. */
const MAX_LINES = 100_000;

/** Keeps the metrics of the functions' log lines, which outlast those lines, and returns a function that reads one. */
export function openMetricStore(
  logs: Pick<LogFeed, 'subscribe'>,
  dataDirectory: string | undefined,
): (metric: Metric) => readonly MetricValue[] {
  const lines: JournalEntry[] = [];
  const isRecent = (line: JournalEntry): boolean => Number(recordOf(line['_aws'])['Timestamp']) > Date.now() - KEPT;
  const journal = openJournal(dataDirectory, 'metrics.jsonl', (line) => lines.push(line), isRecent);
  logs.subscribe(({ from, fields }) => {
    if (from === 'function' && fields?.['_aws'] !== undefined) journal.add(metricFieldsOf(fields));
    if (lines.length <= MAX_LINES) return;
    lines.splice(0, MAX_LINES / 10);
    journal.keepOnly(lines);
  });
  return (metric) => lines.flatMap((line) => (metric.name in line ? embeddedValues(line, metric) : []));
}
