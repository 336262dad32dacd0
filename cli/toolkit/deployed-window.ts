import { type DedupWindow, dedupWindow } from '../../lambda/core/inbox/dedup-window.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { readKnown } from '../../lambda/environment.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { Inspection } from '../aws/inspection.ts';
import type { Terminal } from '../base/ports.ts';

/**
 * Reads the dedup window from the worker's configuration.
 *
 * @returns `undefined` if the configuration does not have it.
 * @throws UserError if the configuration cannot be read.
 */
export async function deployedWindow(
  inspection: Pick<Inspection, 'workEnvironment'>,
): Promise<DedupWindow | undefined> {
  const variables = (await inspection.workEnvironment()) ?? {};
  const { dedupWindowDays } = readKnown(variables);
  return dedupWindowDays === undefined ? undefined : dedupWindow(dedupWindowDays);
}

/**
 * Like {@link deployedWindow}, but prints a note with the consequence instead of failing.
 *
 * @returns `undefined` when the window is unknown.
 */
export async function visibleWindow(
  deployment: Pick<Deployment, 'inspection'>,
  terminal: Pick<Terminal, 'note'>,
  otherwise: string,
): Promise<DedupWindow | undefined> {
  try {
    const window = await deployedWindow(await deployment.inspection());
    if (window === undefined) terminal.note(`note: The dedup window is unknown, so ${otherwise}`);
    return window;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    terminal.note(`note: ${otherwise}: ${oneLine(error)}`);
    return undefined;
  }
}
