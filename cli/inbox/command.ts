import { type Command, Option } from 'commander';
import { stringifyJson } from '../../lambda/core/encoding/json.ts';
import { OUTBOX_SOURCE } from '../../lambda/core/inbox/inbox-key.ts';
import type { HistoryEntry, InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { INBOX_STATUSES, type InboxRow, type InboxStatus } from '../../lambda/core/inbox/inbox-row.ts';
import { tenantFieldOf, withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import type { Deployment } from '../aws/deployment.ts';
import { describeScan } from '../aws/scan-cost.ts';
import { requireSourceName } from '../base/known-source.ts';
import { residueOf } from '../base/pasted-text.ts';
import { printableInResult } from '../base/printable.ts';
import { createSeenValues } from '../base/seen-values.ts';
import { matchesSource, splitSourceFilter } from '../base/source-filter.ts';
import { type EventName, eventNameOf, requireNamedEvent, withEventArguments } from '../records/event-arguments.ts';
import { openEventServices } from '../records/event-services.ts';
import { summaryOf } from '../records/event-summary.ts';
import { findEvent, isOwnSource } from '../records/find-event.ts';
import { isOrdered } from '../records/is-ordered.ts';
import { listInbox, sampleInbox } from '../records/list-rows.ts';
import { nameOf, summaryAsLine } from '../records/report.ts';
import { LIST_HEADER, listedAsJson, listedAsText, rowAsJson, rowAsText } from '../records/row-report.ts';
import { confirm, requireAuditInfo } from '../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import { deployedSources } from '../toolkit/deployed-sources.ts';
import { openTarget, type TargetOptions, tenantOption, wholeNumber, withTargetOptions } from '../toolkit/options.ts';
import { clearEvent, consequencesOf, redeliveryAdvice, repairAdvice, requireClearable } from './clear.ts';
import { findUnclaimedRepair } from './clear-repair.ts';

/** Effectively unlimited. */
const MAX_LINES = 1_000_000;

export function addInboxCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  const inbox = program
    .command('inbox')
    .summary('inspect and clear inbox records')
    .description('Inspect the processing status of events, or clear an event so that it can be applied again.')
    .addHelpText('after', HELP);

  withEventArguments(withTargetOptions(inbox.command('show'), 'print one JSON object'), SOURCE)
    .summary('show the status of an event')
    .description('Show the status, attempts, result and last error of an event.')
    .addOption(tenantOption(TENANT))
    .option('--yes', 'skip the confirmation before a table scan')
    .addHelpText('after', SHOW_HELP)
    .action(async (first: string, second: string | undefined, options: ScanOptions) =>
      end(await show(eventNameOf(first, second, options.tenant), options, context)),
    );

  withTargetOptions(inbox.command('list'), 'print one JSON object per line')
    .summary('list failed and parked events')
    .description('List failed and parked events. With --all, print the estimated cost and scan the whole table.')
    .addOption(
      new Option('--status <status>', 'filter by status; any but failed and parked needs --all').choices([
        ...INBOX_STATUSES,
      ]),
    )
    .option('--source <source>', 'filter by source')
    .addOption(tenantOption('filter by tenant'))
    .option('--contains <text>', 'filter by text in the ID, last error or handler result')
    .option('--limit <n>', 'maximum number of events', wholeNumber(1, MAX_LINES))
    .option('--all', 'include every status, using a table scan')
    .option('--yes', 'skip the confirmation before a table scan')
    .addHelpText('after', LIST_HELP)
    .action(async (options: ListOptions) => end(await list(options, context)));

  withEventArguments(withTargetOptions(inbox.command('clear'), 'print one JSON object'), SOURCE)
    .summary('allow an event to be applied again')
    .description(
      'Clear an event so that its next delivery is applied. Runs no handler, and fails if the record changes before you confirm.',
    )
    .addOption(tenantOption(TENANT))
    .requiredOption('--reason <text>', 'reason to store in the inbox record')
    .option('--by <name>', 'operator name (default: ONCEHOOK_OPERATOR, or your user name)')
    .option('--yes', 'skip the confirmation')
    .addHelpText('after', CLEAR_HELP)
    .action(async (first: string, second: string | undefined, options: ClearOptions) =>
      end(await clear(eventNameOf(first, second, options.tenant), options, context)),
    );
}

const SOURCE = 'source name, which can be omitted; "outbox:" for a consumed message; "also:" for a work.alsoOnce name';

const TENANT = 'tenant that the event, message or name belongs to';

const EXIT_CODES = `
Exit codes:
  0  success
  1  failed or not found; nothing was changed`;

const HELP = `
Examples:
  npx oncehook inbox list
  npx oncehook inbox show stripe evt_1PqZ --stack Webhooks
  npx oncehook inbox clear stripe evt_1PqZ --reason 'wrong amount, fixed in 4f1c2d'`;

/** Help for the commands that take an event ID. */
const ID_PART = `
For a composite event ID, one part is enough. Unless the event is failed or parked, that
lookup needs a table scan, which you are asked to confirm.`;

const SHOW_HELP = `${ID_PART}
${EXIT_CODES}

Examples:
  npx oncehook inbox show stripe evt_1PqZ
  npx oncehook inbox show outbox: 'stripe#evt_1PqZ#1' --stack Webhooks --json`;

const LIST_HELP = `
Results are unordered and eventually consistent.

Exit codes:
  0  success, even if the list is empty
  1  failed

Examples:
  npx oncehook inbox list --status parked --source stripe
  npx oncehook inbox list --stack Webhooks --json
  npx oncehook inbox list --all --status cleared --yes
  npx oncehook inbox list --all --source shopify --contains 'order 5123'`;

const CLEAR_HELP = `
An event with an active lease cannot be cleared. A cleared record does not expire, and the event
keeps its outbox IDs and idempotency keys.
${ID_PART}
${EXIT_CODES}

Examples:
  npx oncehook inbox clear stripe evt_1PqZ --reason 'wrong amount, fixed in 4f1c2d'
  npx oncehook inbox clear github 6f1a0f2e --reason 'replay' --stack Webhooks --yes --json`;

async function show(name: EventName, options: ScanOptions, context: Context): Promise<ExitCode> {
  const deployment = await openTarget(options, context);
  const record = await findRecord(deployment, name, options, context);
  const { print } = context.terminal;
  if (options.json === true) print(stringifyJson(rowAsJson(record)));
  else for (const line of rowAsText(record)) print(line);
  return EXIT.done;
}

interface ScanOptions extends TargetOptions {
  readonly tenant?: string;
  readonly yes?: true;
}

/** @throws UserError unless exactly one inbox row matches. */
async function findRecord(
  deployment: Deployment,
  name: EventName,
  options: ScanOptions,
  context: Context,
): Promise<InboxRecord> {
  const find = (source: string, eventId: string): Promise<InboxRecord> =>
    findEvent(deployment, source, eventId, (why) => {
      context.terminal.note(why);
      return agreeToScan(deployment, options, context);
    });
  if (name.source !== undefined) return find(name.source, name.id);
  const event = await requireNamedEvent(await openEventServices(deployment, context.clock), name);
  const { source, eventId } = summaryOf(event);
  return event.inbox ?? find(source, eventId);
}

/** Prints the cost of a table scan and asks for confirmation. @throws UserError if the operator declines. */
async function agreeToScan(deployment: Deployment, { yes }: ScanOptions, { terminal }: Context): Promise<void> {
  terminal.note(describeScan('inbox', await (await deployment.inbox()).size()));
  await confirm(terminal, 'Scan the table?', yes === true || deployment.isLocal);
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
  const residue = residueOf(options.contains ?? '');
  if (residue !== undefined) terminal.note(`note: --contains has ${residue}, which must match too.`);
  const { status, contains, limit = MAX_LINES } = options;
  const { source, tenant } = splitSourceFilter(options);
  const deployment = await openTarget(options, context);
  if (!isOwnSource(source ?? '')) requireSourceName(deployment, options.source);
  const inbox = await deployment.inbox();
  const all = options.all === true;
  const hasKey = (key: string): boolean => matchesSource(key, { source, tenant });
  const seen = createSeenValues(all ? 'event' : 'failed or parked event', { source, tenant, status, text: contains });
  const pages = listInbox(inbox, { status, hasKey, contains, all, seen });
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
  if (listed === 0) {
    if (!all && seen.isEmpty() && (source ?? tenant ?? status) !== undefined) await sampleInbox(inbox, seen);
    seen.explain(terminal);
  }
  terminal.note(listed === 0 ? 'No matching events.' : `${listed} ${listed === 1 ? 'event' : 'events'}`);
  return EXIT.done;
}

interface ClearOptions extends ScanOptions {
  readonly reason: string;
  readonly by?: string;
}

async function clear(named: EventName, options: ClearOptions, context: Context): Promise<ExitCode> {
  const { terminal, clock } = context;
  const audit = { by: options.by ?? context.operatorName(), reason: options.reason };
  requireAuditInfo(audit);
  const deployment = await openTarget(options, context);
  const unclaimed = await findUnclaimedRepair(deployment, clock, named);
  if (unclaimed !== undefined) {
    const repair = summaryOf(unclaimed.repair);
    terminal.note(summaryAsLine(repair));
    await confirm(terminal, `Clear ${nameOf(repair)}?`, options.yes === true);
    return reportClear(repair, await unclaimed.clear(audit), repairAdvice(repair), options, context);
  }
  const record = await findRecord(deployment, named, options, context);
  const sourceName = named.source ?? record.row.source;
  // Clearing an event of a removed source is pointless, because it can never be delivered again.
  if (!isOwnSource(sourceName)) requireSourceName(deployment, sourceName);
  // The provider only selects the redelivery advice, so a guess is safe. Sources are usually named after their
  // provider.
  const provider = (await deployedSources(deployment))?.get(withoutTenant(sourceName))?.provider ?? {
    name: withoutTenant(sourceName),
  };
  const source = isOwnSource(sourceName) ? sourceName : { name: sourceName, provider };
  requireClearable(record, clock.now());

  for (const line of rowAsText(record)) terminal.note(line);
  const hasOrder = isOrdered(await deployedSources(deployment), sourceName, [record.row.type]);
  for (const line of consequencesOf(record, hasOrder)) terminal.note(`- ${line}`);
  await confirm(terminal, `Clear ${nameOf(record.row)}?`, options.yes === true);
  const entry = await clearEvent(await deployment.inbox(), clock, record, audit);
  // A discarded message has no dead letter to redrive.
  const isGone = sourceName === OUTBOX_SOURCE && record.row.discard?.isCurrent === true;
  const advice = isGone ? 'replay its event' : redeliveryAdvice(source, record.row.eventId);
  return reportClear(record.row, entry, advice, options, context);
}

function reportClear(
  { key, source, eventId }: Pick<InboxRow, 'key' | 'source' | 'eventId'>,
  entry: HistoryEntry,
  advice: string,
  { json }: ClearOptions,
  { terminal }: Context,
): ExitCode {
  const redeliver = printableInResult(advice);
  if (json === true)
    terminal.print(
      JSON.stringify({
        kind: 'cleared',
        source: withoutTenant(source),
        ...tenantFieldOf(key),
        eventId,
        ...entry,
        redeliver,
      }),
    );
  else {
    terminal.print(`Cleared ${nameOf({ source, eventId })}${entry.was === 'cleared' ? '' : ` (was ${entry.was})`}.`);
    terminal.print(`To redeliver it: ${redeliver}`);
  }
  return EXIT.done;
}
