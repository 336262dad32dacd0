import { UserError } from '../../lambda/core/user-error.ts';
import { printable } from '../base/printable.ts';
import type { Context, ExitCode } from '../toolkit/context.ts';
import { NO_DEFINITIONS } from '../toolkit/deployed-sources.ts';
import { selectionOf } from './bulk.ts';
import { createQueueRepair, selectRepairable } from './repair.ts';
import { type CorrectionOptions, openCorrection, runCorrection } from './run-correction.ts';

export async function repair(name: string, options: CorrectionOptions, context: Context): Promise<ExitCode> {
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
  const selection = selectionOf(filter, (each) => selectRepairable(services, { name, sources }, each));
  const act = createQueueRepair(services, { name, sources });
  return runCorrection({ verb: 'Repair', selection, act }, { ...opened, sources }, options, context);
}
