/**
 * `events repair --stop` and `--resume`. `lambda/process/check-repair.ts` describes how the worker obeys the switch.
 *
 * The CLI cannot park each repair instead. A queued one has no inbox row, and the CLI cannot take it from its queue.
 */
import { forTenant, splitTenant, withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { repairNameOf } from '../../../lambda/core/repair.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { hasTenants } from '../../base/known-source.ts';
import { plural, printable } from '../../base/printable.ts';
import { type SourceFilter, sourceFlags } from '../../base/source-filter.ts';
import { suggest } from '../../base/suggest.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { repairSourcesOf } from '../../records/find-repairs.ts';
import { asJsonLine } from '../../records/report.ts';
import { confirm } from '../../toolkit/confirm.ts';
import type { Context } from '../../toolkit/context.ts';
import { deployedSources } from '../../toolkit/deployed-sources.ts';
import type { BulkOptions } from '../shared/bulk.ts';
import { openHistory } from '../shared/command-parts.ts';
import { describeProgress, readProgress } from './repair-progress.ts';

/** @throws UserError if the repair is stopped. */
export async function requireNotStopped({ deployment }: HistoryServices, name: string): Promise<void> {
  const stop = await (await deployment.sequences()).readRepairStop(name);
  if (stop === undefined) return;
  throw new UserError(
    `The repair ${name} was stopped by ${printable(stop.by)} at ${stop.at}. A corrected formula needs a new name. To continue this one, run: ${suggest('events repair --resume', name)}`,
  );
}

/** A stop is urgent, so this accepts a selection that other commands would refuse. */
const tenantOf = ({ source = '', tenant }: SourceFilter): string | undefined => tenant ?? splitTenant(source).tenant;

/** Follows a verb such as `stop`, so that the switch does not seem to belong to the tenant that was selected. */
export const everyTenant = (filter: SourceFilter): string =>
  tenantOf(filter) === undefined ? '' : ' for every tenant';

/** The command that redrives the repairs of a pseudo-source that were parked while it was stopped. */
export const suggestRedriveStopped = (source: string): string =>
  suggest(`dlq redrive --source ${source} --because stopped`);

/**
 * It does not ask, because it is urgent and `--resume` reverses it. It counts after the switch is set, to miss no claim.
 *
 * The arguments after the name matter only if they start with a source and its tenant.
 */
export async function stopRepair(
  name: string,
  [first = '']: readonly string[],
  options: BulkOptions,
  context: Context,
): Promise<void> {
  const { terminal, clock } = context;
  const services = await openHistory(options, context);
  await requireKnown(services, name);
  await (await services.deployment.sequences()).stopRepair(name, {
    by: context.operatorName(),
    at: toIso(clock.now()),
  });
  const isQualified = hasTenants(services.deployment, withoutTenant(first));
  const tenant = tenantOf(options) ?? (isQualified ? splitTenant(first).tenant : undefined);
  // Counting takes long in a large history.
  (options.json === true ? terminal.note : terminal.print)(`The repair ${name} is stopped${everyTenant({ tenant })}.`);

  const sources = await sourcesOf(services, name);
  const progress = await readProgress(services, sources);
  terminal.print(
    options.json === true ? asJsonLine({ kind: 'stopped', name, ...progress }) : describeProgress(progress),
  );
  if (progress.running > 0)
    terminal.note('A running attempt may still commit. Run this command again to see the result.');
  if (progress.waiting > 0) terminal.note('Each waiting repair is parked as stopped when it is due.');
  // The other tenants' repairs may be correct, so the suggested commands keep the tenant.
  const selected = sources
    .filter((source) => tenant === undefined || hasTenants(services.deployment, source))
    .map((source) => forTenant(source, tenant));
  const own = tenant === undefined ? progress : await readProgress(services, selected);
  if (tenant !== undefined) terminal.note(`Of these, the tenant ${printable(tenant)} has: ${describeProgress(own)}`);
  for (const source of selected) {
    if (own.messages > 0)
      terminal.note(
        `To park the messages that are not consumed yet: ${suggest(`events park --messages${sourceFlags({ source })}`)}`,
      );
    if (own.applied + own.running + own.possiblyApplied > 0)
      terminal.note(
        `Applied repairs stay. To undo them, deploy another repair, and run: ${suggest(`events repair${sourceFlags({ source })}`, 'NAME')}`,
      );
  }
}

export async function resumeRepair(name: string, options: BulkOptions, context: Context): Promise<void> {
  const { terminal } = context;
  const services = await openHistory(options, context);
  await requireKnown(services, name);
  const sequences = await services.deployment.sequences();
  const isStopped = (await sequences.readRepairStop(name)) !== undefined;
  const sources = await sourcesOf(services, name);
  const progress = await readProgress(services, sources);
  terminal.note(describeProgress(progress));
  const waiting = progress.waiting === 0 ? undefined : plural(progress.waiting, 'waiting repair');
  if (isStopped) {
    const question = `Resume the repair ${name}${waiting === undefined ? '' : `, and run ${waiting}`}?`;
    await confirm(terminal, question, options.yes === true);
    await sequences.resumeRepair(name);
  }
  const next = waiting === undefined ? 'No repair is waiting.' : `${waiting} will run.`;
  const text = `The repair ${name} is ${isStopped ? `resumed. ${next}` : 'not stopped.'}`;
  terminal.print(options.json === true ? asJsonLine({ kind: 'resumed', name, ...progress }) : text);
  if (progress.parked === 0) return;
  for (const source of sources)
    terminal.note(`Parked repairs stay parked until you run: ${suggestRedriveStopped(source)}`);
}

const sourcesOf = async (services: HistoryServices, name: string): Promise<readonly string[]> =>
  (await repairSourcesOf(services)).filter((source) => repairNameOf(source) === name);

/** A misspelled name must not look stopped. @throws UserError unless the repair has been run or is deployed. */
async function requireKnown(services: HistoryServices, name: string): Promise<void> {
  const run = (await repairSourcesOf(services)).map(repairNameOf);
  if (run.includes(name)) return;
  const sources = (await deployedSources(services.deployment))?.values() ?? [];
  const known = new Set([...run, ...[...sources].flatMap(({ repairs }) => [...(repairs?.keys() ?? [])])]);
  if (known.has(name)) return;
  throw new UserError(
    `Unknown repair "${printable(name)}". Known repairs: ${[...known].join(', ') || 'none'}. Nothing was changed.`,
  );
}
