import type { Command } from 'commander';
import type { Context, ExitCode } from '../toolkit/context.ts';
import { addBackfillCommand } from './backfill/command.ts';
import { addEraseCommand } from './erase/command.ts';
import { addReadCommands } from './read/command.ts';
import { addRepairCommand } from './repair/command.ts';
import { addReplayCommand } from './replay/command.ts';
import { addWaitingCommands } from './waiting/command.ts';

/** In the order of the help. */
const COMMANDS = [
  addReadCommands,
  addWaitingCommands,
  addBackfillCommand,
  addRepairCommand,
  addReplayCommand,
  addEraseCommand,
];

export function addEventsCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  const events = program
    .command('events')
    .summary('search, retry, repair and erase received events')
    .description('Searches event history, and acts on the events in it.')
    .addHelpText('after', HELP);

  for (const add of COMMANDS) add(events, context, end);
}

const HELP = `
Examples:
  npx oncehook events list --tag cus_7
  npx oncehook events show stripe evt_1PqZ --stack Webhooks`;
