/**
 * Points to the tenants and reasons of rejected deliveries. Only the log has them, and the CLI reads no logs, because
 * handlers can log payloads.
 */
import { METRICS, REJECTIONS_WIDGET } from '../../lambda/contract.ts';
import type { EpochMs } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import { unavailable } from '../base/expected-error.ts';
import { type Count, LOOKBACK_DAYS, listCounts, readRecentCounts } from './recent-counts.ts';

/** The metrics that {@link countRejected} needs. */
export const REJECTED = [METRICS.rejected, METRICS.rejectedProbes];

export const countRejected = (count: Count): number => count(METRICS.rejected) - count(METRICS.rejectedProbes);

/** Says where to look. It can end with a URL or a query, so nothing may follow it on its line. */
export function pointToRejections(deployment: Pick<Deployment, 'isLocal' | 'dashboardUrl'>): string {
  const { isLocal, dashboardUrl } = deployment;
  if (isLocal) return "The Deliveries view of the emulator's console has each one's reason.";
  if (dashboardUrl !== undefined) return `Select that period, and see "${REJECTIONS_WIDGET.title}" at ${dashboardUrl}`;
  return `In CloudWatch Logs Insights, query the stack's ReceiveLogs log group: ${REJECTIONS_WIDGET.queryLines.join(' | ')}`;
}

/**
 * The hint for a command that found no event.
 *
 * @returns `undefined` if the searched sources rejected nothing, or if that cannot be read.
 */
export async function rejectionHint(
  deployment: Deployment,
  { source, tenant }: { readonly source?: string | undefined; readonly tenant?: string | undefined },
  now: EpochMs,
): Promise<string | undefined> {
  const candidates = tenant === undefined ? deployment.sourceNames : deployment.sourcesWithTenants;
  const sources = candidates.filter((name) => source === undefined || name === source);
  try {
    const found = listCounts(await readRecentCounts(deployment, sources, REJECTED, now), countRejected);
    if (found === '') return undefined;
    const scope = tenant === undefined ? '' : ', for all tenants together';
    return `Deliveries were rejected in the last ${LOOKBACK_DAYS} days (${found}${scope}), and left no event. ${pointToRejections(deployment)}`;
  } catch (error) {
    // A hint must not change the command's result.
    return unavailable(error);
  }
}
