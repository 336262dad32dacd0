/** Runs `events repair`. */
import { UserError } from '../../lambda/core/user-error.ts';
import { printable } from '../base/printable.ts';
import { suggest } from '../base/suggest.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import { NO_DEFINITIONS } from '../toolkit/deployed-sources.ts';
import { selectionOf } from './bulk.ts';
import { hasFilter } from './filter-options.ts';
import { createQueueRepair, selectRepairable } from './repair.ts';
import { type CorrectionOptions, openCorrection, runCorrection } from './run-correction.ts';
import { canStopRepairs, requireNotStopped, resumeRepair, stopRepair } from './stop-repair.ts';

export interface RepairOptions extends CorrectionOptions {
  readonly stop?: true;
  readonly resume?: true;
}

export async function repair(name: string, options: RepairOptions, context: Context): Promise<ExitCode> {
  if (options.stop === undefined && options.resume === undefined) return queueRepairs(name, options, context);
  const { release, appliedAfter, appliedBefore, limit } = options;
  if (hasFilter(options) || (release ?? appliedAfter ?? appliedBefore ?? limit) !== undefined) {
    if (options.resume === true)
      throw new UserError('--resume applies to the whole repair, and takes no selection. Nothing was changed.');
    // An operator in a hurry adds --stop to the previous line.
    context.terminal.note('--stop applies to the whole repair, and ignores the selection.');
  }
  await (options.stop === true ? stopRepair : resumeRepair)(name, options, context);
  return EXIT.done;
}

async function queueRepairs(name: string, options: CorrectionOptions, context: Context): Promise<ExitCode> {
  const opened = await openCorrection(options, context);
  const { services, filter, sources: deployed } = opened;
  if (deployed === undefined) throw new UserError(NO_DEFINITIONS);
  const candidates = [...deployed.values()].filter((source) => source.name === (filter.source ?? source.name));
  const sources = new Map(candidates.flatMap((source) => (source.repairs?.has(name) ? [[source.name, source]] : [])));
  if (sources.size === 0) {
    const known = candidates.flatMap((source) =>
      [...(source.repairs?.keys() ?? [])].map((each) => `${each} (${source.name})`),
    );
    const hint =
      known.length === 0 ? "Add it to the source's `repairs`, and deploy" : `Deployed repairs: ${known.join(', ')}`;
    throw new UserError(
      `The repair "${printable(name)}" is not deployed${filter.source === undefined ? '' : ` for ${filter.source}`}. ${hint}.`,
    );
  }
  await requireNotStopped(services, name);
  const howToStop = (await canStopRepairs(services))
    ? `Queued repairs run even if this command ends. To stop them, run: ${suggest('events repair --stop', name)}`
    : 'Queued repairs cannot be stopped, because an earlier release deployed this stack.';
  const selection = selectionOf(filter, (each) => selectRepairable(services, { name, sources }, each));
  const queueRepair = createQueueRepair(services, { name, sources });
  const act: typeof queueRepair = async (event) => {
    await requireNotStopped(services, name);
    return queueRepair(event);
  };
  const plan = { verb: 'Repair', selection, act, consequences: [howToStop], ifInterrupted: howToStop } as const;
  return runCorrection(plan, { ...opened, sources }, options, context);
}
