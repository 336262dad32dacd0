import type { Command } from 'commander';
import { suggest } from '../base/suggest.ts';
import { asJsonLine } from '../records/report.ts';
import { requireAuditInfo } from '../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import { ignoredYesOption, openTarget, type TargetOptions, withTargetOptions } from '../toolkit/options.ts';
import { describeUnheld, pauseWorker, resumeWorker } from './pause.ts';

interface PauseOptions extends TargetOptions {
  readonly reason: string;
  readonly by?: string;
  readonly wait: boolean;
}

export function addPauseCommands(program: Command, context: Context, end: (code: ExitCode) => void): void {
  withTargetOptions(program.command('pause'), 'print one JSON object')
    .summary('pause queued events, for example during a migration')
    .description(
      'Stops the worker. Deliveries are still acknowledged and queued. Returns once running attempts have ended.',
    )
    .requiredOption('--reason <text>', 'reason that doctor and the console show')
    .option('--by <name>', 'operator name to record (default: ONCEHOOK_OPERATOR, or your user name)')
    .option('--no-wait', 'return without waiting for running attempts')
    .addOption(ignoredYesOption())
    .addHelpText('after', PAUSE_HELP)
    .action(async (options: PauseOptions) => end(await pause(options, context)));

  withTargetOptions(program.command('resume'), 'print one JSON object')
    .summary('process queued events again after a pause')
    .description('Starts the worker again. It processes the events that were queued during the pause.')
    .addOption(ignoredYesOption())
    .addHelpText('after', RESUME_HELP)
    .action(async (options: TargetOptions) => {
      const wasPaused = await resumeWorker(await openTarget(options, context), context.clock);
      const text = wasPaused ? 'Resumed. Queued events are being processed.' : 'The worker was not paused.';
      context.terminal.print(options.json === true ? asJsonLine({ kind: 'resumed', wasPaused }) : text);
      end(EXIT.done);
    });
}

async function pause(options: PauseOptions, context: Context): Promise<ExitCode> {
  const { terminal, clock } = context;
  const decision = { by: options.by ?? context.operatorName(), reason: options.reason };
  requireAuditInfo(decision);
  const deployment = await openTarget(options, context);
  const unheld = await describeUnheld(deployment);
  if (unheld !== undefined) terminal.note(`warning: ${unheld}`);

  const running = await pauseWorker(deployment, clock, decision);
  if (deployment.isLocal) terminal.note('warning: Restarting the emulator ends the pause, even with --data.');
  const stillRunning = `Attempts that have started can run for up to ${running / 1000} seconds.`;
  if (options.wait && running > 0) {
    terminal.note(`The worker is stopped. ${stillRunning} Waiting for them; Ctrl-C leaves the worker paused.`);
    await clock.sleep(running);
  }
  const hasEnded = options.wait || running === 0;
  const text = `Paused. ${hasEnded ? 'The worker is running no attempts.' : stillRunning} To continue, run: ${suggest('resume')}`;
  terminal.print(options.json === true ? asJsonLine({ kind: 'paused', ...decision, hasEnded }) : text);
  return EXIT.done;
}

const EXIT_CODES = `
Exit codes:
  0  success
  1  error`;

const PAUSE_HELP = `
A pause stops forwarded events, queued sources and all retries. It does not stop the first attempt of an inline
source, or the outbox consumer. SQS deletes an event after 14 days in the queue; an alarm fires after 7.
${EXIT_CODES}

Examples:
  npx oncehook pause --reason 'database migration' --stack Webhooks`;

const RESUME_HELP = `${EXIT_CODES}

Examples:
  npx oncehook resume --stack Webhooks`;
