import { METRICS } from '../../lambda/contract.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import { LOOKBACK_DAYS, listCounts, readRecentCounts } from '../toolkit/recent-counts.ts';
import { countRejected, pointToRejections, REJECTED } from '../toolkit/rejections.ts';
import { type Finding, ok, warn } from './check.ts';

const { signedButRejected, wrongTenantSignature } = METRICS;

/**
 * Warns about rejections that lose real events: those of correctly signed deliveries, and a known tenant's wrong
 * signatures. Any scanner causes the other kinds, so they are only counted.
 */
export async function checkRejections(
  check: string,
  deployment: Deployment,
  now: EpochMs,
): Promise<readonly Finding[]> {
  const { sourceNames, sourcesWithTenants } = deployment;
  const names = [...REJECTED, signedButRejected, wrongTenantSignature];
  const counts = await readRecentCounts(deployment, sourceNames, names, now);
  const pointer = pointToRejections(deployment);
  const period = `in the last ${LOOKBACK_DAYS} days`;

  const ofTenants = sourcesWithTenants.map((source) => {
    const name = `signatures of ${source}`;
    const wrong = counts.get(source)?.(wrongTenantSignature) ?? 0;
    if (wrong === 0) return ok(name, `no known tenant had a wrong one ${period}`);
    const what = `${wrong} ${wrong === 1 ? 'delivery' : 'deliveries'} to known tenants failed verification ${period}`;
    return warn(name, `${what}, so a tenant's secret may be wrong. ${pointer}`);
  });

  const signed = listCounts(counts, (count) => count(signedButRejected));
  if (signed !== '') {
    const what = `correctly signed deliveries were rejected ${period} (${signed})`;
    return [...ofTenants, warn(check, `${what}. Events may be lost once the provider stops retrying. ${pointer}`)];
  }
  const all = listCounts(counts, countRejected);
  if (all === '') return [...ofTenants, ok(check, `none in ${LOOKBACK_DAYS} days`)];
  return [...ofTenants, ok(check, `some ${period} (${all}), which anyone can cause. ${pointer}`)];
}
