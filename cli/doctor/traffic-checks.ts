import { METRICS } from '../../lambda/contract.ts';
import { days, type EpochMs, plus } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import { type Finding, ok, warn } from './check.ts';

/** A backlog must not let the worker use up the concurrency that the receive function needs. New accounts may have only 10. */
export async function checkConcurrency(
  check: string,
  deployment: Pick<Deployment, 'isLocal' | 'inspection'>,
): Promise<readonly Finding[]> {
  if (deployment.isLocal) return [];
  const inspection = await deployment.inspection();
  const quota = await inspection.unreservedConcurrency();
  const workers = (await inspection.mappings())['events queue']?.[0]?.ScalingConfig?.MaximumConcurrency;
  if (quota === undefined || workers === undefined) return [];
  const detail = `${quota} unreserved, workConcurrency is ${workers}`;
  if (quota > workers) return [ok(check, detail)];
  return [
    warn(check, `${detail}, so a backlog can throttle incoming webhooks. Raise the quota or lower workConcurrency.`),
  ];
}

/** Long enough for a weekly run to see every mismatch. */
const MISMATCH_DAYS = 7;

/** A duplicate with a different body is either a changed retry or a second event that was dropped. */
export async function checkBodyMismatches(
  check: string,
  deployment: Pick<Deployment, 'metrics' | 'sourceNames'>,
  now: EpochMs,
): Promise<readonly Finding[]> {
  const metrics = await deployment.metrics();
  const period = { from: plus(now, -days(MISMATCH_DAYS)), to: now, stepSeconds: 3600 };
  const found: string[] = [];
  for (const source of deployment.sourceNames) {
    const [points = []] = await metrics.read([{ name: METRICS.bodyMismatch, statistic: 'Sum' }], source, period);
    const count = points.reduce((sum, each) => sum + each, 0);
    if (count > 0) found.push(`${source}: ${count}`);
  }
  if (found.length === 0) return [ok(check, `none in ${MISMATCH_DAYS} days`)];
  const advice = `Two events may share an ID. Search the logs for ${METRICS.bodyMismatch} and compare them at the provider.`;
  return [
    warn(check, `duplicates had a different body in the last ${MISMATCH_DAYS} days (${found.join(', ')}). ${advice}`),
  ];
}
