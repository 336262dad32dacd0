import { type Command, Option } from 'commander';
import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { INBOX_STATUSES, type InboxStatus } from '../../lambda/core/inbox/inbox-row.ts';
import type { Deployment } from '../aws/deployment.ts';
import { describeScan } from '../aws/scan-cost.ts';
import { confirm, requireWhoAndWhy } from '../confirm.ts';
import { type Context, EXIT, type ExitCode } from '../context.ts';
import { deployedSources } from '../deployed-sources.ts';
import { requireSourceName } from '../known-source.ts';
import { openPlace, type PlaceOptions, wholeNumber, withPlaceOptions } from '../options.ts';
import { printable, shellWord } from '../printable.ts';
import { clearEvent, consequencesOf, redeliveryAdvice, requireClearable } from './clear.ts';
import { findEvent, isOwnSource } from './find-event.ts';
import { listInbox } from './list.ts';
import { LIST_HEADER, listedAsJson, listedAsText, rowAsJson, rowAsText } from './report.ts';

/** More lines than anybody reads. */
const MAX_LINES = 1_000_000;

export function addInboxCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  const inbox = program
    .command('inbox')
    .summary('what became of events, and replay of one')
    .description('Shows and lists what the inbox remembers of events, and makes one claimable again.')
    .addHelpText('after', HELP);

  withPlaceOptions(inbox.command('show'), 'one JSON object')
    .summary('one event')
    .description('Shows what the inbox remembers of one event. Bodies and the values of steps are not shown.')
    .argument('<source>', SOURCE)
    .argument('<event-id>', 'as the provider shows it')
    .option('--yes', 'do not ask before a scan')
    .addHelpText('after', SHOW_HELP)
    .action(async (source: string, eventId: string, options: ScanOptions) =>
      end(await show(source, eventId, options, context)),
    );

  withPlaceOptions(inbox.command('list'), 'one JSON object a line')
    .summary('events that failed or were parked')
    .description(
      'Lists events that failed or were parked, by an index that has only those. With --all it reads the whole ' +
        'table, and says first what that costs.',
    )
    .addOption(
      new Option('--status <status>', 'only these; without --all failed or parked').choices([...INBOX_STATUSES]),
    )
    .option('--source <source>', 'only those of a source')
    .option('--contains <text>', 'only with this in the id, the last error, or what the handler returned')
    .option('--limit <n>', 'end after so many', wholeNumber(1, MAX_LINES))
    .option('--all', 'scan the whole table, for every status')
    .option('--yes', 'do not ask before a scan')
    .addHelpText('after', LIST_HELP)
    .action(async (options: ListOptions) => end(await list(options, context)));

  withPlaceOptions(inbox.command('clear'), 'one JSON object')
    .summary('make one event claimable again')
    .description(
      'Makes one event claimable again, so that its next delivery is applied. It runs no handler. What it shows ' +
        'is what it changes: if the event changes meanwhile, nothing is done.',
    )
    .argument('<source>', SOURCE)
    .argument('<event-id>', 'as the provider shows it')
    .requiredOption('--reason <text>', "why; it stays in the event's history")
    .option('--by <name>', 'who (default: ONCEHOOK_OPERATOR, or your name on this machine)')
    .option('--yes', 'do not ask')
    .addHelpText('after', CLEAR_HELP)
    .action(async (source: string, eventId: string, options: ClearOptions) =>
      end(await clear(source, eventId, options, context)),
    );
}

const SOURCE = 'a source; outbox: for a message that a consumer applied; also: for what work.alsoOnce named';

const EXIT_CODES = `
Exit codes:
  0  done
  1  refused or not found, and nothing was changed`;

const HELP = `
Examples:
  npx oncehook inbox list
  npx oncehook inbox show stripe evt_1PqZ --stack Webhooks
  npx oncehook inbox clear stripe evt_1PqZ --reason 'wrong amount, fixed in 4f1c2d'`;

/** Of the verbs that take an event's id. */
const FIRST_PART = `
Where a provider shows only the first part of an event's id, that part is enough. An event that failed or was parked is
then found by an index; for any other the whole table is scanned, and you are asked before.`;

const SHOW_HELP = `${FIRST_PART}
${EXIT_CODES}

Examples:
  npx oncehook inbox show stripe evt_1PqZ
  npx oncehook inbox show outbox: 'stripe#evt_1PqZ#1' --stack Webhooks --json`;

const LIST_HELP = `
Events are listed in no order, and one may have changed a moment ago.

Exit codes:
  0  done, however many there are
  1  refused

Examples:
  npx oncehook inbox list --status parked --source stripe
  npx oncehook inbox list --stack Webhooks --json
  npx oncehook inbox list --all --status cleared --yes
  npx oncehook inbox list --all --source shopify --contains 'order 5123'`;

const CLEAR_HELP = `
An event whose attempt may still run is refused. The event stays in the inbox until its next delivery, however
late that comes; outbox ids and idempotency keys are the same as before.
${FIRST_PART}
${EXIT_CODES}

Examples:
  npx oncehook inbox clear stripe evt_1PqZ --reason 'wrong amount, fixed in 4f1c2d'
  npx oncehook inbox clear github 6f1a0f2e --reason 'replay' --stack Webhooks --yes --json`;

async function show(source: string, eventId: string, options: ScanOptions, context: Context): Promise<ExitCode> {
  const deployment = await openPlace(options, context);
  const record = await findEvent(deployment, source, eventId, (why) => {
    context.terminal.note(why);
    return agreeToScan(deployment, options, context);
  });
  const { print } = context.terminal;
  if (options.json === true) print(stringifyJson(rowAsJson(record)));
  else for (const line of rowAsText(record)) print(line);
  return EXIT.done;
}

interface ScanOptions extends PlaceOptions {
  readonly yes?: true;
}

/** @throws UserError when the table is not to be read. */
async function agreeToScan(deployment: Deployment, { yes }: ScanOptions, { terminal }: Context): Promise<void> {
  terminal.note(describeScan('inbox', await (await deployment.inbox()).size()));
  await confirm(terminal, 'scan it?', yes === true || deployment.isLocal);
}

interface ListOptions extends ScanOptions {
  readonly status?: InboxStatus;
  readonly source?: string;
  readonly contains?: string;
  readonly limit?: number;
  readonly all?: true;
}

async function list(options: ListOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { status, source, contains, limit = MAX_LINES } = options;
  const deployment = await openPlace(options, context);
  if (!isOwnSource(source ?? '')) requireSourceName(deployment, source);
  const inbox = await deployment.inbox();
  const all = options.all === true;
  const prefix = source === undefined ? '' : inboxKey(source, '');
  const pages = listInbox(inbox, { status, prefix, contains, all });
  if (all) await agreeToScan(deployment, options, context);

  let listed = 0;
  reading: for await (const page of pages) {
    for (const row of page) {
      if (listed === limit) break reading;
      if (listed === 0 && options.json !== true) terminal.print(LIST_HEADER);
      listed += 1;
      terminal.print(options.json === true ? stringifyJson(listedAsJson(row)) : listedAsText(row));
    }
  }
  terminal.note(listed === 0 ? 'no such event' : `${listed} ${listed === 1 ? 'event' : 'events'}`);
  return EXIT.done;
}

interface ClearOptions extends ScanOptions {
  readonly reason: string;
  readonly by?: string;
}

async function clear(sourceName: string, eventId: string, options: ClearOptions, context: Context): Promise<ExitCode> {
  const { terminal, clock } = context;
  const wish = { by: options.by ?? context.operatorName(), reason: options.reason };
  requireWhoAndWhy(wish);
  const deployment = await openPlace(options, context);
  const record = await findEvent(deployment, sourceName, eventId, (why) => {
    terminal.note(why);
    return agreeToScan(deployment, options, context);
  });
  // A removed source would never get the next delivery.
  if (!isOwnSource(sourceName)) requireSourceName(deployment, sourceName);
  // Only selects the redelivery advice. Sources are usually named after their provider.
  const provider = (await deployedSources(deployment))?.get(sourceName)?.provider ?? { name: sourceName };
  const source = isOwnSource(sourceName) ? sourceName : { name: sourceName, provider };
  requireClearable(record, clock.now());

  for (const line of rowAsText(record)) terminal.note(line);
  for (const line of consequencesOf(record)) terminal.note(`- ${line}`);
  const name = printable(`${record.row.source} ${shellWord(record.row.eventId)}`);
  await confirm(terminal, `clear ${name}?`, options.yes === true);
  const entry = await clearEvent(await deployment.inbox(), clock, record, wish);

  const redeliver = printable(redeliveryAdvice(source, record.row.eventId));
  if (options.json === true) {
    const { source: of, eventId: id } = record.row;
    terminal.print(JSON.stringify({ kind: 'cleared', source: of, eventId: id, ...entry, redeliver }));
  } else {
    terminal.print(`cleared ${name}, which was ${entry.was}`);
    terminal.print(`now have it delivered again: ${redeliver}`);
  }
  return EXIT.done;
}
