import type { Command } from 'commander';
import { UserError } from '../../lambda/core/user-error.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';

export function addStartCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  program
    .command('start')
    .summary('run the receiver on this machine, without an AWS account')
    // Options and help are those of the program that is started.
    .argument('[options...]')
    .allowUnknownOption()
    .helpOption(false)
    .action(async (options: readonly string[]) => {
      if (program.getOptionValueSource('entry') === 'cli') {
        throw new UserError(
          'start takes no --entry: it runs the app, whose construct names one; --receiver chooses among several',
        );
      }
      await context.startLocalAws(options);
      end(EXIT.done);
    });
}
