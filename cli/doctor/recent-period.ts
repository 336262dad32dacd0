/**
 * `doctor` runs in deployment pipelines, and must not block the release that fixes an outage. It therefore fails for a
 * source only on several recent failures without a success, and counts nothing from before the last change.
 */
import { type EpochMs, epochMs, seconds } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { MetricPeriod } from '../aws/metrics.ts';

/**
 * The fewest distinct events or deliveries that fail a check. One poison event or forged request must not fail a
 * pipeline.
 */
export const MIN_FAILURES = 3;

export const RECENT = seconds(15 * 60);

/** The later of 15 minutes ago, the last deployment and the last change of the signing secrets. */
export async function recentStart(
  deployment: Pick<Deployment, 'updatedAt' | 'inspection' | 'secrets'>,
  now: EpochMs,
): Promise<EpochMs> {
  // The worker's modification time is needed too: the stack's update time marks only the start of the update, and a
  // hotswap deployment does not change it.
  const [workerModifiedAt = 0, secret] = await Promise.all([
    deployment.inspection().then((inspection) => inspection.workerModifiedAt()),
    deployment.secrets().then((secrets) => secrets.read()),
  ]);
  const secretChangedAt = secret.kind === 'value' ? secret.createdAt : undefined;
  return epochMs(Math.max(now - RECENT, deployment.updatedAt ?? 0, workerModifiedAt, secretChangedAt ?? 0));
}

/**
 * Returns the metric period from `from`, rounded down to a whole step, until now. A step is the finest resolution
 * available: one minute in CloudWatch, and one second in the emulator.
 */
export function metricPeriod({ isLocal }: Pick<Deployment, 'isLocal'>, from: number, now: EpochMs): MetricPeriod {
  const stepMs = isLocal ? 1000 : 60_000;
  // The clocks of AWS and of this machine can differ, and the period must not be empty.
  const start = Math.floor(Math.min(from, now - 1) / stepMs) * stepMs;
  return { from: epochMs(start), to: now, stepSeconds: stepMs / 1000 };
}
