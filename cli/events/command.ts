import { type Command, Option } from 'commander';
import { eventNameOf, eventNamesOf, withEventArguments, withEventListArguments } from '../records/event-arguments.ts';
import { MESSAGE_STATUSES } from '../records/messages.ts';
import { withAuditOptions } from '../toolkit/audit-options.ts';
import type { Context, ExitCode } from '../toolkit/context.ts';
import { tenantOption, wholeNumber, withTargetOptions } from '../toolkit/options.ts';
import { type BackfillOptions, backfill, type EraseOptions, erase } from './erase/command.ts';
import {
  type ExportOptions,
  exportEvent,
  type ListOptions,
  list,
  type ShowOptions,
  show,
} from './read/read-commands.ts';
import { addCorrectionCommands } from './replay/command.ts';
import { statusOption, withApplicationOptions, withFilterOptions } from './shared/filter-options.ts';
import { addWaitingCommands } from './waiting/command.ts';

const MAX_LIMIT = 100_000_000;

export function addEventsCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  const events = program
    .command('events')
    .summary('search, retry, park, backfill, repair, replay and erase received events')
    .description('Works with event history. Enable it with `history: true` on the construct.')
    .addHelpText('after', HELP);

  const forMany = (name: string): Command =>
    withFilterOptions(withTargetOptions(events.command(name), 'print one JSON object per line'));
  const forOne = (name: string): Command =>
    withEventArguments(withTargetOptions(events.command(name), 'print one JSON object')).addOption(
      tenantOption("the event's tenant"),
    );

  withApplicationOptions(forMany('list'))
    .summary('list events, newest first')
    .description('Lists events with their status and tags, newest first. Payloads are not read.')
    .addOption(statusOption())
    .addOption(
      new Option('--message-status <status>', 'only events with an outbox message in this status').choices(
        MESSAGE_STATUSES,
      ),
    )
    .option('--limit <n>', 'maximum number of events', wholeNumber(1, MAX_LIMIT), 50)
    .addHelpText('after', LIST_HELP)
    .action(async (options: ListOptions) => end(await list(options, context)));

  forOne('show')
    .summary("show an event's status, attempts, effects or payload")
    .description("Shows an event's status, result and warnings, and each known delivery, attempt and application.")
    .option('--body', 'print only the payload')
    .addOption(
      new Option('--responses', "also print the first 1 KB of each of the route's responses").conflicts('body'),
    )
    .addOption(new Option('--effects', 'also print the writes, steps and messages that it committed').conflicts('body'))
    .addHelpText('after', SHOW_HELP)
    .action(async (first: string, second: string | undefined, options: ShowOptions) =>
      end(await show(eventNameOf(first, second, options.tenant), options, context)),
    );

  forOne('export')
    .summary('save an event as a test fixture')
    .description("Writes an event's payload and headers to a file that `send --file` and testReceiver accept.")
    .option('--output <file>', 'new file to write, or - for standard output (default: SOURCE-ID.json)')
    .addHelpText('after', EXPORT_HELP)
    .action(async (first: string, second: string | undefined, options: ExportOptions) =>
      end(await exportEvent(eventNameOf(first, second, options.tenant), options, context)),
    );

  addWaitingCommands(events, context, end);

  forMany('backfill')
    .summary('process ignored events that now have a handler')
    .description('Queues events that were ignored because they had no handler, oldest first.')
    .option('--limit <n>', 'maximum number of events', wholeNumber(1, MAX_LIMIT))
    .option('--rate <n>', 'maximum events to queue per second (default: no limit)', wholeNumber(1, 10_000))
    .option('--yes', 'skip the confirmation')
    .addHelpText('after', BACKFILL_HELP)
    .action(async (options: BackfillOptions) => end(await backfill(options, context)));

  addCorrectionCommands(events, context, end);

  withAuditOptions(withEventListArguments(forMany('erase')).addOption(statusOption()))
    .summary('delete payloads, errors and tags from history')
    .description(
      'Permanently deletes the payload, errors, responses, effects and tags of the named events, or of all that match the filters.',
    )
    .option('--inbox', 'also erase results, steps and errors from the inbox rows of the events and their messages')
    .option('--whole-batch', 'also erase the other events that arrived in the same batch')
    .addHelpText('after', ERASE_HELP)
    .action(async (first: string | undefined, ids: readonly string[], options: EraseOptions) =>
      end(await erase(eventNamesOf(first, ids, options.tenant), options, context)),
    );
}

const HELP = `
Examples:
  npx oncehook events list --tag cus_7
  npx oncehook events show stripe evt_1PqZ --stack Webhooks`;

const EXIT_CODES = `
Exit codes:
  0  success
  1  error`;

const LIST_HELP = `
--tag and the time filters use an index. Combine them with the others to search a large history quickly.
Each filter takes one value. Times are ISO 8601 or Unix time; --to includes the whole last unit typed.
An "archived" event no longer has an inbox row, and so no release. An "expired" event was dropped as too old.
${EXIT_CODES}

Examples:
  npx oncehook events list --tag cus_7
  npx oncehook events list --source stripe --type 'invoice.*' --status failed --last 24h
  npx oncehook events list --message-status failed
  npx oncehook events list --release 3f9a1c --last 7d`;

const SHOW_HELP = `
--body, --responses and --effects need the policy in the stack output HistoryPayloadPolicyArn.
${EXIT_CODES}

Examples:
  npx oncehook events show evt_1PqZ
  npx oncehook events show evt_1PqZ --effects
  npx oncehook events show stripe evt_1PqZ --body --stack Webhooks`;

const EXPORT_HELP = `${EXIT_CODES}

Examples:
  npx oncehook events export stripe evt_1PqZ --stack Webhooks --output test/failed-invoice.json`;

const BACKFILL_HELP = `
Deploy the handler first. Each event is applied once, even if you interrupt or repeat the command or the provider
retries. Events older than the dedup window are skipped. Workers run concurrently, so use \`order\` where it matters.
${EXIT_CODES}
  2  interrupted, or some events were too old

Examples:
  npx oncehook events backfill --source stripe --type charge.refunded --stack Webhooks`;

const ERASE_HELP = `
An event's repairs are erased with it. The inbox row stays, so the event is still deduplicated. PostgreSQL
records, queue messages and logs are not changed, and --tag misses events without that tag.
Erasing stops nothing. The command names unfinished events and messages before it asks: park and discard those first.
${EXIT_CODES}
  2  interrupted, or --inbox left the row of an unfinished event or message

Examples:
  npx oncehook events erase stripe evt_1PqZ --reason 'contains a client secret'
  npx oncehook events erase --tag cus_7 --inbox --reason 'deletion request 4711' --stack Webhooks
  npx oncehook events erase --tenant acme --inbox --reason 'account closed' --stack Webhooks`;
