import { days, type EpochMs } from '../../lambda/core/time.ts';
import { cleanupDelay } from '../../lambda/extensions/history/clean-up.ts';
import type { Deployment } from '../aws/deployment.ts';
import { plural } from '../base/printable.ts';
import { type Finding, ok, warn } from './check.ts';

/**
 * Checks that the history cleanup is up to date. This also detects a disabled schedule, for which the HistoryOverdue
 * alarm gets no data.
 */
export async function checkHistoryCleanup(
  check: string,
  deployment: Pick<Deployment, 'history'>,
  now: EpochMs,
): Promise<readonly Finding[]> {
  const history = await deployment.history();
  if (history === undefined) return [];
  const daysBehind = Math.floor((await cleanupDelay(history, now)) / days(1));
  if (daysBehind === 0) return [ok(check, 'no expired payload has waited a day or more for deletion')];
  return [
    warn(
      check,
      `${plural(daysBehind, 'day')} behind, so payloads outlive their retention. Check its schedule and the worker's log.`,
    ),
  ];
}
