import { METRICS, type MetricName } from '../../lambda/contract.ts';
import { LONGEST_HOP } from '../../lambda/core/queue/wait-state.ts';
import { days, type EpochMs, plus } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import { suggestInResult } from '../base/suggest.ts';
import { type Finding, ok, warn } from './check.ts';

/** One instance each of the dispatch and sweep functions. */
const OUTBOX_FUNCTIONS = 2;

/** Lambda limits requests per second to ten times the concurrency quota. */
const REQUESTS_PER_INSTANCE = 10;

/**
 * `LEFT_FOR_RECEIVE` is the concurrency that the suggested `workConcurrency` leaves for the receive function.
 * `MIN_WORK_CONCURRENCY` is the lowest concurrency limit that Lambda allows on an event source mapping.
 */
const LEFT_FOR_RECEIVE = 2;
const MIN_WORK_CONCURRENCY = 2;

/** Backlogs must not use up the concurrency that the receive function needs. New accounts may have only 10. */
export async function checkConcurrency(
  check: string,
  deployment: Pick<Deployment, 'isLocal' | 'inspection'>,
): Promise<readonly Finding[]> {
  if (deployment.isLocal) return [];
  const inspection = await deployment.inspection();
  const quota = await inspection.unreservedConcurrency();
  const limits = Object.entries(await inspection.mappings()).flatMap(([origin, mappings]) =>
    mappings.flatMap(({ ScalingConfig: { MaximumConcurrency: limit } = {} }) =>
      limit === undefined ? [] : [{ origin, limit }],
    ),
  );
  if (quota === undefined || limits.length === 0) return [];
  const sum = limits.reduce((total, { limit }) => total + limit, OUTBOX_FUNCTIONS);
  const terms = limits.map(({ origin, limit }) => `${origin} ${limit}`).join(', ');
  const detail = `${quota} unreserved, of which backlogs can use ${sum} (${terms}, dispatch and sweep ${OUTBOX_FUNCTIONS})`;
  if (quota > sum)
    return [
      ok(check, `${detail}. The rest allows at most ${(quota - sum) * REQUESTS_PER_INSTANCE} deliveries a second.`),
    ];
  const worker = limits.find(({ origin }) => origin === 'events queue')?.limit ?? 0;
  const fitting = quota - (sum - worker) - LEFT_FOR_RECEIVE;
  const lower =
    fitting >= MIN_WORK_CONCURRENCY
      ? `set workConcurrency to ${fitting} or less`
      : 'lower workConcurrency and consumeConcurrency';
  return [
    warn(
      check,
      `${detail}, so they can throttle incoming webhooks. A slow handler or forwarding route is enough to cause this. Raise the quota, or ${lower}.`,
    ),
  ];
}

/** The share of the account's requests per second that hops may use. Attempts and deliveries need the rest. */
const MAX_HOP_SHARE = 0.5;

/** Every message of a long backlog invokes the worker once in each hop, however low `workConcurrency` is. */
export async function checkHops(
  check: string,
  deployment: Pick<Deployment, 'isLocal' | 'inspection' | 'queue'>,
): Promise<readonly Finding[]> {
  if (deployment.isLocal) return [];
  const depth = await (await deployment.queue('events')).depth();
  if (depth === 0) return [];
  const quota = await (await deployment.inspection()).unreservedConcurrency();
  const [hops, allowed] = [Math.ceil((depth * 1000) / LONGEST_HOP), (quota ?? Infinity) * REQUESTS_PER_INSTANCE];
  if (hops <= MAX_HOP_SHARE * allowed) return [];
  return [
    warn(
      check,
      `about ${depth} messages are in the events queue. While they wait for a rate limit or a retry, they need ${hops} of the ${allowed} invocations a second that the concurrency quota allows, so they can throttle incoming webhooks. Raise the quota, or clear the backlog.`,
    ),
  ];
}

/** The period to check. Seven days, so that running `doctor` weekly misses nothing. */
const LOOKBACK_DAYS = 7;

type Counted = Pick<Deployment, 'metrics' | 'sourceNames'>;

/** The sources with a non-zero count, such as `stripe: 3, github: 1`. Empty if there are none. */
async function countBySource(deployment: Counted, name: MetricName, now: EpochMs): Promise<string> {
  const metrics = await deployment.metrics();
  const period = { from: plus(now, -days(LOOKBACK_DAYS)), to: now, stepSeconds: 3600 };
  const found: string[] = [];
  for (const source of deployment.sourceNames) {
    const [points = []] = await metrics.read([{ name, statistic: 'Sum' }], source, period);
    const count = points.reduce((sum, each) => sum + each, 0);
    if (count > 0) found.push(`${source}: ${count}`);
  }
  return found.join(', ');
}

/** A duplicate with a different body is either a changed retry or a second event that was dropped. */
export async function checkBodyMismatches(
  check: string,
  deployment: Counted,
  now: EpochMs,
): Promise<readonly Finding[]> {
  const found = await countBySource(deployment, METRICS.bodyMismatch, now);
  if (found === '') return [ok(check, `none in ${LOOKBACK_DAYS} days`)];
  const advice = `Two events may share an ID. Search the logs for ${METRICS.bodyMismatch} and compare them at the provider. A log line with firstType shows two events of different types.`;
  return [warn(check, `duplicates had a different body in the last ${LOOKBACK_DAYS} days (${found}). ${advice}`)];
}

/** An event with a warning counts as processed, so no other check or alarm shows it. */
export async function checkEventWarnings(
  check: string,
  deployment: Counted,
  now: EpochMs,
): Promise<readonly Finding[]> {
  const found = await countBySource(deployment, METRICS.eventWarnings, now);
  if (found === '') return [ok(check, `none in ${LOOKBACK_DAYS} days`)];
  const advice = `Search the logs for ${METRICS.eventWarnings} to find their IDs. For advice, run: ${suggestInResult('events show', 'ID')}`;
  return [warn(check, `events were processed with warnings in the last ${LOOKBACK_DAYS} days (${found}). ${advice}`)];
}
