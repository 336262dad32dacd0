import type { Command } from 'commander';
import { UserError } from '../../lambda/core/user-error.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';

export function addInitCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  program
    .command('init')
    .summary('begin a project with a webhook receiver in it')
    .description(
      'Writes a CDK app with one source, one handler and one test. Where one of its files is there already, it writes nothing.',
    )
    .argument('[folder]', 'where; it may be new', '.')
    .addHelpText('after', HELP)
    .action((folder: string) => {
      if (program.getOptionValueSource('entry') === 'cli') {
        throw new UserError('init takes no --entry: it writes lambda/webhooks.ts');
      }
      context.createProject(folder);
      context.terminal.print('A project with one source is there. To run it:');
      const steps = [...(folder === '.' ? [] : [`cd ${folder}`]), 'npm install', 'npm start'];
      for (const step of steps) context.terminal.print(`  ${step}`);
      end(EXIT.done);
    });
}

const HELP = `
Example:
  npx oncehook init my-webhooks`;
