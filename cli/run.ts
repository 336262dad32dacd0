import { Command, CommanderError, Option } from 'commander';
import { oneLine } from '../lambda/core/user-error.ts';
import { type Context, EXIT, type ExitCode } from './context.ts';
import { addDlqCommand } from './dlq/command.ts';
import { addDoctorCommand } from './doctor/command.ts';
import { addInboxCommand } from './inbox/command.ts';
import { addInitCommand } from './init/command.ts';
import { addOutboxCommand } from './outbox/command.ts';
import { addReconcileCommand } from './reconcile/command.ts';
import { addSecretCommand } from './secret/command.ts';
import { addSendCommand } from './send/command.ts';
import { addStartCommand } from './start/command.ts';
import { addStatsCommand } from './stats/command.ts';

/** Columns of the help, the same wherever it is printed. */
const HELP_WIDTH = 100;

/**
 * Runs one command of the CLI.
 *
 * @param args What follows the program's name.
 * @returns what to tell the shell. Errors were printed as one line by then, without a stack trace, except
 * mistakes of ours, which are thrown.
 */
export async function run(args: readonly string[], surroundings: Context): Promise<ExitCode> {
  const context: Context = {
    ...surroundings,
    loadSources: () => surroundings.loadSources(program.getOptionValue('entry')),
  };
  const { terminal } = context;
  let code: ExitCode = EXIT.done;
  const end = (ended: ExitCode): void => {
    code = ended;
  };
  const program = new Command('oncehook')
    .description('Receives webhooks once: begins a project, runs it here, and sees what became of events.')
    .version(context.version, '--version', 'print the version')
    .addOption(new Option('--entry <file>', 'the module of your sources').env('ONCEHOOK_ENTRY'))
    .addHelpText('after', HELP)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => text.trimEnd().split('\n').forEach(terminal.print),
      // Errors are printed below, with nothing in them that may be a secret.
      outputError: () => {},
      writeErr: (text) => text.trimEnd().split('\n').forEach(terminal.note),
      getOutHelpWidth: () => HELP_WIDTH,
      getErrHelpWidth: () => HELP_WIDTH,
    });
  addInitCommand(program, context, end);
  addStartCommand(program, context, end);
  addSendCommand(program, context, end);
  addSecretCommand(program, context, end);
  addStatsCommand(program, context, end);
  addInboxCommand(program, context, end);
  addDlqCommand(program, context, end);
  addOutboxCommand(program, context, end);
  addReconcileCommand(program, context, end);
  addDoctorCommand(program, context, end);

  if (args.length === 0 && !context.hasApp) {
    HOW_TO_BEGIN.split('\n').forEach(terminal.note);
    return EXIT.refused;
  }
  try {
    await program.parseAsync(args, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && (error.exitCode === 0 || error.code === 'commander.help')) {
      return error.exitCode === 0 ? EXIT.done : EXIT.refused;
    }
    if (!isForTheOperator(error)) throw error;
    terminal.note(`oncehook: ${error instanceof CommanderError ? misuse(error, program, args) : oneLine(error)}`);
    return EXIT.refused;
  }
}

const HOW_TO_BEGIN = `There is no CDK app here. To begin one that receives webhooks:

  npx oncehook init my-webhooks

In the folder of an app that you have, npx oncehook shows what else there is.`;

const HELP = `
Without --entry, your sources are those of the receiver that runs here, else of the one that was synthesized last, else
of lambda/webhooks.ts.

Exit codes:
  0  done
  1  bad input, or something that is needed does not answer
  2  done, and what came back is not what was wanted

Examples:
  npx oncehook init my-webhooks
  npx oncehook start
  npx oncehook send stripe invoice.paid --times 2
  npx oncehook secret set stripe
  npx oncehook stats --stack Webhooks
  npx oncehook inbox list --stack Webhooks
  npx oncehook dlq redrive --id evt_1PqZ --stack Webhooks
  npx oncehook doctor --stack Webhooks`;

const isForTheOperator = (error: unknown): error is Error =>
  error instanceof Error && /^(UserError|OncehookError|CommanderError|InvalidArgumentError)$/.test(error.name);

/** What is wrong with the arguments, without what may be a secret in the wrong place. */
function misuse({ code, message }: CommanderError, program: Command, args: readonly string[]): string {
  const [command] = args;
  // What is missing is no secret, and commander names it.
  if (command === 'secret' && code !== 'commander.missingArgument') {
    return 'secret takes a verb, a source and the options of npx oncehook secret --help; a secret is never an argument';
  }
  const text = oneLine(message).replace(/^error: /, '');
  const shown =
    code === 'commander.excessArguments' ? text.replace(/:.*$/, '') : text.replace(/'(-[^=']*)=.*'/, "'$1'");
  return `${shown.replace(/[.]$/, '')}; see npx oncehook ${helpPath(program, args)}--help`;
}

/** The verb whose help has the options, as far as it is known to be one. */
function helpPath(program: Command, [name, verb]: readonly string[]): string {
  const command = program.commands.find((each) => each.name() === name);
  const inner = command?.commands.find((each) => each.name() === verb);
  return [command, inner].map((each) => (each === undefined ? '' : `${each.name()} `)).join('');
}
