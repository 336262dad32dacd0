import { type Command, Option } from 'commander';
import { tenantFieldOf, tenantOfKey } from '../../lambda/core/inbox/tenant-keys.ts';
import type { OutboxRow, PendingState } from '../../lambda/core/outbox/outbox-row.ts';
import { toIso } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OperatorOutbox } from '../aws/operator-outbox.ts';
import { describeScan, isCheapScan } from '../aws/scan-cost.ts';
import { plural, printable, shellWord } from '../base/printable.ts';
import { createSeenValues } from '../base/seen-values.ts';
import { matchesSource } from '../base/source-filter.ts';
import { runBulk } from '../toolkit/bulk.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import {
  ignoredYesOption,
  openTarget,
  type TargetOptions,
  tenantOption,
  withTargetOptions,
} from '../toolkit/options.ts';
import { noteQueuedMessages } from './queued-messages.ts';
import { idOf, type RedrivenRow, redriveAll, redriveOne } from './redrive.ts';

const STATES: readonly PendingState[] = ['new', 'retry', 'stuck'];

export function addOutboxCommand(program: Command, context: Context, end: (code: ExitCode) => void): void {
  const outbox = program
    .command('outbox')
    .summary('list and redrive messages that have not reached the outbox queue')
    .description('List messages that have not reached the outbox queue, and redrive stuck ones.')
    .addHelpText('after', HELP);

  withTargetOptions(outbox.command('pending'), 'print one JSON object per line')
    .alias('list')
    .summary('list unsent messages')
    .description('List committed messages that have not reached the outbox queue. Payloads are not shown.')
    .addOption(new Option('--state <state>', 'filter by state').choices([...STATES]))
    .addOption(tenantOption('filter by tenant'))
    .addHelpText('after', PENDING_HELP)
    .action(async (options: PendingOptions) => end(await pending(options, context)));

  withTargetOptions(outbox.command('redrive'), 'print one JSON object per line')
    .summary('retry stuck messages')
    .description(
      'Reschedule stuck messages. Use it after you have fixed why they could not be sent. The next sweep sends them within about a minute. It cannot repeat committed writes.',
    )
    .option('--id <outbox-id>', 'retry one message: <source>#<event ID>#<n>')
    .option('--all', 'retry all stuck messages')
    .addOption(tenantOption('only messages of this tenant'))
    .addOption(ignoredYesOption())
    .addHelpText('after', REDRIVE_HELP)
    .action(async (options: RedriveOptions) => end(await redrive(options, context)));
}

const HELP = `
Examples:
  npx oncehook outbox pending --state stuck
  npx oncehook outbox redrive --all --stack Webhooks`;

const PENDING_HELP = `
Scans the outbox table, which is normally almost empty. Messages that the consumer has failed or
parked have left that table, and are only counted.

Exit codes:
  0  success, even if the list is empty
  1  failed

Examples:
  npx oncehook outbox pending
  npx oncehook outbox pending --state stuck --stack Webhooks --json`;

const REDRIVE_HELP = `
Messages keep their IDs, so consumers can deduplicate them. Ctrl-C stops after the current message.

Exit codes:
  0  success
  1  failed; nothing was changed unless the message says so
  2  some messages were skipped

Examples:
  npx oncehook outbox redrive --id 'stripe#evt_1PqZ#1'
  npx oncehook outbox redrive --all --stack Webhooks --json`;

interface PendingOptions extends TargetOptions {
  readonly state?: PendingState;
  readonly tenant?: string;
}

async function pending(options: PendingOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const deployment = await openTarget(options, context);
  const outbox = await deployment.outbox();
  await noteScanCost(outbox, context);
  const { state, tenant } = options;
  const seen = createSeenValues('message', { state, tenant });
  let listed = 0;
  for await (const page of outbox.scan()) {
    for (const row of page) {
      seen.add({ state: stateOf(row), tenant: tenantOfKey(idOf(row)) });
      if ((state !== undefined && stateOf(row) !== state) || !matchesSource(idOf(row), { tenant })) continue;
      if (listed === 0 && options.json !== true) terminal.print(HEADER);
      listed += 1;
      terminal.print(options.json === true ? JSON.stringify(asJson(row)) : asText(row));
    }
  }
  if (listed === 0) seen.explain(terminal);
  const none = (state ?? tenant) === undefined ? 'The outbox table has no unsent messages.' : 'No matching messages.';
  terminal.note(listed === 0 ? none : plural(listed, 'message'));
  await noteQueuedMessages(deployment, tenant, context);
  return EXIT.done;
}

async function noteScanCost(outbox: OperatorOutbox, { terminal }: Context): Promise<void> {
  const size = await outbox.size();
  if (!isCheapScan(size)) terminal.note(describeScan('outbox', size));
}

const HEADER = `state       tries  ${'committed'.padEnd(24)}  message`;

const stateOf = (row: OutboxRow): PendingState | undefined =>
  row.kind === 'pending' ? row.message.state : row.isStuck ? 'stuck' : undefined;

function asText(row: OutboxRow): string {
  if (row.kind === 'unreadable') return printable(`unreadable  ${row.id}: ${row.reason}`);
  const { id, topic, state, attempts, createdAt } = row.message;
  return printable(
    `${state.padEnd(10)}  ${String(attempts).padStart(5)}  ${toIso(createdAt)}  ${shellWord(id)} (${topic})`,
  );
}

function asJson(row: OutboxRow) {
  if (row.kind === 'unreadable') return { ...row, ...tenantFieldOf(row.id) };
  const { id, topic, group, state, attempts, createdAt, dueAt } = row.message;
  return {
    kind: 'owed',
    id,
    ...tenantFieldOf(id),
    topic,
    group: group ?? null,
    state,
    attempts,
    createdAt: toIso(createdAt),
    dueAt: toIso(dueAt),
  };
}

interface RedriveOptions extends TargetOptions {
  readonly id?: string;
  readonly all?: true;
  readonly tenant?: string;
}

async function redrive(options: RedriveOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const { id, all, tenant } = options;
  if (id === undefined ? (all ?? tenant) === undefined : all !== undefined) {
    throw new UserError('Pass either --id OUTBOX-ID or --all.');
  }
  if (id !== undefined && !matchesSource(id, { tenant }))
    throw new UserError("That is not the ID of one of this tenant's messages, which start with SOURCE/TENANT#.");
  const deployment = await openTarget(options, context);
  const outbox = await deployment.outbox();
  if (id === undefined) await noteScanCost(outbox, context);
  const seen = createSeenValues('stuck message', { tenant });
  function isSelected(stuckId: string): boolean {
    seen.add({ tenant: tenantOfKey(stuckId) });
    return matchesSource(stuckId, { tenant });
  }
  let due = 0;
  let left = 0;
  const summary = (): string => `${due} rescheduled${left === 0 ? '' : `, ${left} skipped`}`;
  const result = await runBulk(context, { summary }, async ({ interruption, advance }) => {
    for await (const row of id === undefined
      ? redriveAll(outbox, interruption, isSelected)
      : [await redriveOne(outbox, id)]) {
      if (row.ending === 'due') due += 1;
      else left += 1;
      terminal.print(
        options.json === true ? JSON.stringify({ kind: 'redriven', ...row, ...tenantFieldOf(row.id) }) : describe(row),
      );
      advance();
    }
    if (due + left === 0 && !interruption.aborted) seen.explain(terminal);
    return id === undefined && interruption.aborted ? 'interrupted' : 'finished';
  });
  if (due + left === 0 && result === 'finished') await noteQueuedMessages(deployment, tenant, context);
  return left === 0 && result === 'finished' ? EXIT.done : EXIT.unexpected;
}

const OUTCOME_TEXTS: Readonly<Record<RedrivenRow['ending'], string>> = {
  due: 'rescheduled',
  changed: 'skipped: changed concurrently',
  unreadable: 'skipped: unreadable',
};

const describe = ({ id, ending }: RedrivenRow): string => printable(`${shellWord(id)}  ${OUTCOME_TEXTS[ending]}`);
