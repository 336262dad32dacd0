import { METRICS, type MetricName } from '../../lambda/contract.ts';
import { plural } from '../base/printable.ts';
import type { Backlog, SourceBacklog } from '../base/views.ts';
import { describeLatestError, describeWait } from '../records/waiting.ts';
import { metricValue, type Stat, type Stats } from './stats.ts';

/** The columns of the per-source summary. */
export const SUMMARY_METRICS: readonly MetricName[] = [
  METRICS.received,
  METRICS.processed,
  METRICS.duplicates,
  METRICS.ignored,
  METRICS.failed,
  METRICS.parked,
  METRICS.rejected,
];

const MEANINGS: Readonly<Partial<Record<MetricName, string>>> = {
  InProgress: 'duplicates that arrived while the event was running',
  Superseded: 'events skipped for a newer or equivalent event',
  Expired: 'events that may be older than the dedup window',
  Queued: 'events sent to the worker queue',
  WrongSignature: 'deliveries signed with a secret that the source does not have',
  PreviousSecret: 'events signed with the previous secret',
  EventWarnings: 'warnings on processed events; events show explains each',
  NotAcknowledged: 'deliveries that got a 5xx response',
  BodyMismatch: 'duplicates whose body differed from the original',
  Takeovers: 'attempts that took over an expired lease',
  CommitConflicts: 'commits retried after a transaction conflict or throttling',
  QueuedAgeMs: 'longest time that an event had been queued',
  HandlerMs: 'slowest handler run',
  CommitMs: 'slowest commit',
  Consumed: 'outbox messages consumed',
  ConsumerDuplicates: 'duplicate outbox messages skipped',
  ConsumerFailed: 'failed attempts of the consumer; one message can have several',
  Delivered: 'outbox messages delivered to HTTP targets',
  DeliveryFailed: 'failed requests to HTTP targets',
  OutboxDispatched: 'outbox messages sent to the queue',
  OutboxStuck: 'stuck outbox messages, at the peak',
  OutboxLagMs: 'longest delay from commit to dispatch',
  OutboxOldestMs: 'age of the oldest unsent outbox message',
  Missing: 'events that reconcile found missing, at the peak',
  ReconcileProblems: 'other problems that reconcile found, at the peak',
  DatabaseUnavailable: 'attempts postponed because PostgreSQL was unavailable',
  HistoryOverdueMs: 'longest delay of the history cleanup',
};

export const statsAsJson = ({ source, from, to, stats, duplicateRate }: Stats) => ({
  source: source ?? null,
  from,
  to,
  duplicateRate: duplicateRate ?? null,
  metrics: Object.fromEntries(stats.map(({ name, value }) => [name, value ?? null])),
});

/** One row per source and one for `total`, then the other non-zero metrics, or every metric with `showsAll`. */
export function statsAsText(total: Stats, bySource: readonly Stats[], showsAll: boolean): readonly string[] {
  const rows = [...bySource, total].map(({ source = 'All sources', stats }) => [
    source,
    ...SUMMARY_METRICS.map((name) => String(metricValue(stats, name))),
  ]);
  const share =
    total.duplicateRate === undefined ? 'no events received' : `${total.duplicateRate.toFixed(1)}% of received`;
  const others = total.stats.filter(
    ({ name, value = 0 }) => showsAll || (value > 0 && !SUMMARY_METRICS.includes(name)),
  );
  return [
    ...align([['Source', ...SUMMARY_METRICS], ...rows]),
    '',
    `Dedup hits: ${metricValue(total.stats, METRICS.duplicates)} (${share})`,
    `Period: ${total.from} to ${total.to}`,
    ...(others.length === 0 ? [] : ['', ...explain(others)]),
  ];
}

/** One line per source with waiting events, followed by its latest error, then slot waits and waiting messages. */
export function backlogAsText(backlog: Backlog, now: number): readonly string[] {
  const { sources, isCapped, queuedMessages, messages: waiting, slots = [] } = backlog;
  const describe = (name: string, each: SourceBacklog, noun: string): readonly string[] => {
    const error = describeLatestError(each);
    return [`${name}: ${describeWait(each, now, noun)}`, ...(error === undefined ? [] : [`  ${error}`])];
  };
  const lines = [
    ...sources.flatMap((each) => describe(each.source, each, 'event')),
    ...slots.map(
      ({ source, count, lastSlotAt }) =>
        `${source}: the rate limit holds back about ${plural(count, 'event')}, until ${lastSlotAt}`,
    ),
  ];
  if (queuedMessages !== null && queuedMessages > 0) {
    const messages = `about ${plural(queuedMessages, 'message')}`;
    lines.push(`The events queue holds ${messages}. Without history, only failed events are counted by source.`);
  }
  if (lines.length === 0)
    lines.push(
      isCapped ? 'No waiting event was found, but the backlog is too large to read.' : 'No events are waiting.',
    );
  return waiting === undefined ? lines : [...lines, ...describe('Consumer', waiting, 'outbox message')];
}

function explain(stats: readonly Stat[]): readonly string[] {
  const lines = align(stats.map(({ name, value }) => [name, String(value ?? '-')]));
  return stats.map(({ name }, n) => `${lines[n]}  ${MEANINGS[name] ?? ''}`.trimEnd());
}

/** Aligns the first column left and the others right. */
function align(rows: readonly (readonly string[])[]): readonly string[] {
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) =>
    row.map((cell, n) => (n === 0 ? cell.padEnd(width(n)) : cell.padStart(width(n)))).join('  '),
  );
}
