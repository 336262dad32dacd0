import { METRICS } from '../../lambda/contract.ts';
import { type EpochMs, epochMs, hours, toIso } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { DataPoint } from '../aws/metrics.ts';
import { suggestInResult } from '../base/suggest.ts';
import { type Finding, fail, ok, warn } from './check.ts';
import { MIN_FAILURES, metricPeriod } from './recent-period.ts';

/** How far back to look. A source with a few events a day may have had no delivery in the last 15 minutes. */
const LOOKBACK_HOURS = 24;

const QUERIES = [METRICS.wrongSignature, METRICS.received].map((name) => ({ name, statistic: 'Sum' as const }));

/**
 * Finds sources whose stored secret differs from the one that their provider signs with. Probes cannot detect this,
 * because they sign with the stored secret.
 *
 * @param recentStart See `recent-period.ts`.
 */
export async function checkSignatures(
  check: string,
  deployment: Pick<Deployment, 'metrics' | 'sourceNames' | 'sourcesWithTenants' | 'isLocal'>,
  now: EpochMs,
  recentStart: () => Promise<EpochMs>,
): Promise<readonly Finding[]> {
  const metrics = await deployment.metrics();
  const period = metricPeriod(deployment, now - hours(LOOKBACK_HOURS), now);
  const findings: Finding[] = [];
  const others = deployment.sourceNames.filter((name) => !deployment.sourcesWithTenants.includes(name));
  for (const source of others) {
    const [wrong = [], verified = []] = await metrics.readSeries(QUERIES, source, period);
    if (wrong.length > 0) findings.push(...judge(source, wrong, verified, await recentStart()));
  }
  const which = deployment.sourcesWithTenants.length === 0 ? 'source' : 'source without tenants';
  if (findings.length === 0 && others.length > 0)
    findings.push(ok(check, `no ${which} has reported one since its last verified event, in ${LOOKBACK_HOURS} hours`));
  return findings;
}

function judge(
  source: string,
  wrong: readonly DataPoint[],
  verified: readonly DataPoint[],
  recentStart: EpochMs,
): readonly Finding[] {
  const check = `signatures of ${source}`;
  const advice = `Compare the provider's secret with: ${suggestInResult('secret show', source)}`;
  // A data point's timestamp is the start of its interval, so an interval that began before `recentStart` is not
  // counted.
  const recentWrong = sumFrom(wrong, recentStart);
  if (recentWrong >= MIN_FAILURES) {
    const recentVerified = sumFrom(verified, recentStart);
    const seen = `${describe(recentWrong)} since ${toIso(recentStart)}`;
    return recentVerified === 0
      ? [fail(check, `${seen}, and none verified. Events are lost once the provider stops retrying. ${advice}`)]
      : [warn(check, `${seen}, and ${recentVerified} verified. A second endpoint may have its own secret. ${advice}`)];
  }
  const unresolved = sumFrom(wrong, latestOf(verified) + 1);
  if (unresolved === 0) return [];
  const latest = toIso(epochMs(latestOf(wrong)));
  return [warn(check, `${describe(unresolved)}, the latest at ${latest}, and none has verified since. ${advice}`)];
}

const describe = (count: number): string => `${count} ${count === 1 ? 'delivery' : 'deliveries'} had a wrong signature`;

const sumFrom = (points: readonly DataPoint[], fromMs: number): number =>
  points.reduce((sum, { atMs, value }) => (atMs >= fromMs ? sum + value : sum), 0);

const latestOf = (points: readonly DataPoint[]): number => points.reduce((last, { atMs }) => Math.max(last, atMs), 0);
