import { METRICS } from '../../lambda/contract.ts';
import { withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { type EpochMs, plus, seconds } from '../../lambda/core/time.ts';
import { oneLine } from '../../lambda/core/user-error.ts';
import type { Metrics } from '../aws/metrics.ts';
import type { Terminal } from '../base/ports.ts';
import { plural } from '../base/printable.ts';
import { confirm } from '../toolkit/confirm.ts';

/** Long enough for functions to reload their secrets, which takes five minutes, and for a quiet source to send an event. */
const RECENT_MINUTES = 15;

export interface DropRequest {
  readonly source: string;
  readonly yes?: true;
  readonly terminal: Terminal;
  readonly now: EpochMs;
  /** When the secrets were last changed. */
  readonly changedAt?: EpochMs | undefined;
  /** Absent if the secret was named without its stack. */
  readonly metrics: (() => Promise<Metrics>) | undefined;
}

/** The secret's place among those of its source. */
export type DroppedSecret = 'current' | 'previous' | 'only';

/**
 * Asks before dropping a secret that the provider still signs with, or whose use cannot be checked.
 *
 * @throws UserError if the operator declines, or there is neither a terminal nor `--yes`.
 */
export async function confirmDrop(request: DropRequest, which: DroppedSecret): Promise<void> {
  const warning = await describeUse(request, which).catch(
    (error: unknown) => `The ${which} secret's recent use could not be checked: ${oneLine(error)}`,
  );
  if (warning === undefined) return;
  request.terminal.note(`warning: ${warning}`);
  await confirm(request.terminal, 'Drop it?', request.yes === true);
}

async function describeUse(
  { source, now, changedAt, metrics }: DropRequest,
  which: DroppedSecret,
): Promise<string | undefined> {
  if (metrics === undefined) return undefined;
  const period = { from: plus(now, -seconds(RECENT_MINUTES * 60)), to: plus(now, seconds(60)), stepSeconds: 60 };
  const queries = [METRICS.received, METRICS.previousSecret].map((name) => ({ name, statistic: 'Sum' }) as const);
  const series = await (await metrics()).read(queries, withoutTenant(source), period);
  const [all = 0, previous = 0] = series.map((points) => points.reduce((sum, each) => sum + each, 0));
  // Until a function reloads its secrets, it counts the events of the one that was current under that name.
  if (all > 0 && changedAt !== undefined && changedAt > period.from && which !== 'only')
    return `The secrets changed in the last ${RECENT_MINUTES} minutes, so it is not yet known which one signs the events of ${source}.`;
  const uses = { only: all, current: all - previous, previous }[which];
  if (uses <= 0) return undefined;
  return `The ${which} secret of ${source} signed ${plural(uses, 'event')} in the last ${RECENT_MINUTES} minutes. Without it, such deliveries are rejected.`;
}
