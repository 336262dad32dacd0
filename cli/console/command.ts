import type { Command } from 'commander';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import { wholeNumber, withTargetOptions } from '../toolkit/options.ts';
import type { ConsoleOptions } from './server/serve.ts';

export function addConsoleCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  withTargetOptions(program.command('console'), 'print the URL as a JSON object')
    .summary('browse traffic, events and failures in a web app')
    .description('Serves the web console on 127.0.0.1, using your AWS credentials. Nothing is deployed.')
    .option('--port <n>', 'port to listen on (default: a free port)', wholeNumber(0, 65_535))
    .option('--allow-writes', 'allow redrive, discard, retry, park and pause on a deployed stack')
    .addHelpText('after', HELP)
    .action(async (options: ConsoleOptions) => {
      // Loaded on demand, to keep the other commands quick to start.
      const { serve } = await import('./server/serve.ts');
      await serve(options, context);
      end(EXIT.done);
    });
}

const HELP = `
For remote use, set --port and forward it over SSH. The URL contains a token that is valid for one
run, so to share a view, send only the part from # onward.

Exit codes:
  0  stopped with Ctrl-C
  1  invalid input, or the stack or port is unavailable

Examples:
  npx oncehook console --stack Webhooks
  npx oncehook console --stack Webhooks --allow-writes --port 4000`;
