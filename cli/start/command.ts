import type { Command } from 'commander';
import { UserError } from '../../lambda/core/user-error.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';

export function addStartCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  program
    .command('start')
    .summary('run the receiver in the local emulator, without an AWS account')
    // The emulator parses the options and prints the help.
    .argument('[options...]')
    .allowUnknownOption()
    .helpOption(false)
    .action(async (options: readonly string[]) => {
      if (program.getOptionValueSource('entry') === 'cli') {
        throw new UserError(
          'start does not accept --entry. It uses the entry prop of the construct. To choose a construct, use --receiver.',
        );
      }
      await context.startEmulator(options);
      end(EXIT.done);
    });
}
