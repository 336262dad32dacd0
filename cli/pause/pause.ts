/**
 * Pauses and resumes the worker by disabling and enabling its event source mapping. The functions therefore need not
 * check a pause flag, and waiting events do not use up their attempts.
 *
 * A note records who paused the worker and why. It is written before the mapping is disabled and removed after the
 * mapping is enabled, so a pause always has a note. If a note exists while the mapping is enabled, a command was
 * interrupted or a deployment enabled the mapping.
 */
import type { Clock } from '../../lambda/core/ports.ts';
import { type DurationMs, milliseconds, plus, seconds, toIso } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { OperatorWorker, PauseNote } from '../aws/operator-worker.ts';
import type { AuditInfo } from '../toolkit/confirm.ts';
import { deployedSources } from '../toolkit/deployed-sources.ts';

/** Whether a mapping in this state starts no further attempts. */
export const isStopped = (state: string): boolean => state === 'Disabled' || state === 'Disabling';

/** Returns whether the worker is paused, and the note of the last pause unless an operator has run `resume` since. */
export async function readPause(
  deployment: Pick<Deployment, 'worker'>,
): Promise<{ readonly isPaused: boolean; readonly note: PauseNote | undefined }> {
  const worker = await deployment.worker();
  const [state, note] = await Promise.all([worker.state(), worker.readNote()]);
  return { isPaused: isStopped(state), note };
}

/**
 * Reads the pause note, or returns `undefined` if that fails, for example because the operator's policy does not allow it.
 */
export const visibleNote = async (deployment: Pick<Deployment, 'worker'>): Promise<PauseNote | undefined> =>
  (await deployment.worker()).readNote().catch((error: unknown) => {
    if (error instanceof UserError) return undefined;
    throw error;
  });

/** Lambda's pollers wait up to 20 seconds for a message, so one may still start an attempt after the mapping is disabled. */
const LAST_POLL = seconds(20);

/** Disables the mapping. Returns how long attempts may still run. */
export async function pauseWorker(deployment: Deployment, clock: Clock, decision: AuditInfo): Promise<DurationMs> {
  const worker = await deployment.worker();
  const timeout = await worker.timeout();
  const { isPaused, note } = await readPause(deployment);
  await worker.saveNote({ ...decision, at: isPaused && note !== undefined ? note.at : toIso(clock.now()) });
  await switchMapping(worker, clock, 'Disabled').catch(async (error: unknown) => {
    if (!isStopped(await worker.state())) await worker.saveNote(note);
    throw error;
  });
  // No wait is needed locally, because the emulator reports `Disabling` until its attempts have ended. Lambda does not
  // report when running attempts have ended.
  return milliseconds(deployment.isLocal ? 0 : timeout + LAST_POLL);
}

/** Enables the mapping. Returns whether it was paused. */
export async function resumeWorker(deployment: Deployment, clock: Clock): Promise<boolean> {
  const worker = await deployment.worker();
  const { isPaused, note } = await readPause(deployment);
  await switchMapping(worker, clock, 'Enabled');
  if (note !== undefined) await worker.saveNote(undefined);
  return isPaused;
}

const POLL = milliseconds(500);

/**
 * How long to wait for the mapping to change state. It exceeds the longest attempt in the emulator, and far exceeds the
 * time that Lambda takes.
 */
const MAX_SWITCH = seconds(960);

async function switchMapping(worker: OperatorWorker, clock: Clock, wanted: 'Enabled' | 'Disabled'): Promise<void> {
  const giveUpAt = plus(clock.now(), MAX_SWITCH);
  let isAccepted = false;
  for (let state = await worker.state(); state !== wanted; state = await worker.state()) {
    if (clock.now() > giveUpAt)
      throw new UserError(`The worker's event source mapping is still ${state}. Run the command again.`);
    if (!isAccepted) isAccepted = await worker.setEnabled(wanted === 'Enabled');
    await clock.sleep(POLL);
  }
}

/** A warning about the inline sources that a pause does not stop, or `undefined` if every source is queued. */
export async function describeUnheld(deployment: Deployment): Promise<string | undefined> {
  const fix = "Set `process: 'queued'` on a source, and deploy, to pause its events too.";
  const sources = await deployedSources(deployment);
  if (sources === undefined)
    return `A pause does not stop inline sources, and the source definitions could not be read. ${fix}`;
  const inline = [...sources.values()].filter(({ process }) => process !== 'queued').map(({ name }) => name);
  if (inline.length === 0) return undefined;
  return `A pause does not stop these inline sources, whose first attempt runs on delivery: ${inline.join(', ')}. ${fix}`;
}
