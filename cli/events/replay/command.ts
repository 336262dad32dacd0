/** `events repair` and `events replay`, the two ways to correct events that were applied wrongly. */

import { type Command, Option } from 'commander';
import { isRepairSource } from '../../../lambda/core/repair.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { printable } from '../../base/printable.ts';
import { sourceFlags } from '../../base/source-filter.ts';
import { suggest } from '../../base/suggest.ts';
import { changedMeanwhile } from '../../inbox/clear.ts';
import {
  type EventName,
  eventNameOf,
  requireNamedEvent,
  withOptionalEventArguments,
} from '../../records/event-arguments.ts';
import { detailOf, type RecordedEvent, statusOf } from '../../records/event-summary.ts';
import { listRepairs } from '../../records/find-repairs.ts';
import { isOrdered } from '../../records/is-ordered.ts';
import { createIsSuperseded } from '../../records/is-superseded.ts';
import { asJsonLine, detailAsLines, nameOf, withTenantField } from '../../records/report.ts';
import { requireStored } from '../../records/show-event.ts';
import { type AuditOptions, auditInfoOf, withAuditOptions } from '../../toolkit/audit-options.ts';
import { type AuditInfo, confirm } from '../../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../../toolkit/context.ts';
import { deployedSources } from '../../toolkit/deployed-sources.ts';
import { wholeNumber, withTargetOptions } from '../../toolkit/options.ts';
import { DEFAULT_RATE } from '../../toolkit/pace.ts';
import { type CorrectionOptions, openCorrection, runCorrection } from '../correction/run-correction.ts';
import { requireApplicationFilter } from '../correction/select-applied.ts';
import { openHistory } from '../erase/command.ts';
import { type RepairOptions, repair } from '../repair/command.ts';
import { selectionOf } from '../shared/bulk.ts';
import { hasFilter, withApplicationOptions, withFilterOptions } from '../shared/filter-options.ts';
import { checkReplay, replayEvent, replaySelected } from './replay.ts';
import { selectReplayable } from './select-replayable.ts';

export function addCorrectionCommands(events: Command, context: Context, end: (code: ExitCode) => void): void {
  const add = (name: string): Command =>
    withApplicationOptions(withFilterOptions(withTargetOptions(events.command(name), 'print one JSON object per line')))
      .addOption(
        new Option('--status <status>', 'accepted as in `events list`; only processed events are selected').choices([
          'processed',
        ]),
      )
      .option('--limit <n>', 'maximum number of events', wholeNumber(1, 100_000_000))
      .option('--rate <n>', 'maximum events to queue per second', wholeNumber(1, 10_000), DEFAULT_RATE);

  add('repair')
    .summary('correct events that were applied wrongly, once each')
    .description(
      "Queues one of a source's `repairs` for each selected event, oldest first. The events are not applied again.",
    )
    .argument('<name>', "the repair's key in `repairs`")
    .argument('[ids...]', 'event IDs, to repair only those events')
    .addOption(
      new Option('--stop', 'park every repair of this name that has not started, for all tenants').conflicts('resume'),
    )
    .option('--resume', 'allow a stopped repair to run again')
    .option('--yes', 'skip the confirmation')
    .addHelpText('after', REPAIR_HELP)
    .action(async (name: string, ids: string[], options: RepairOptions) =>
      end(await repair(name, ids, options, context)),
    );

  withAuditOptions(withOptionalEventArguments(add('replay')))
    .summary('apply events again')
    .description(
      "Clears the inbox row of one event, or of each selected event, and queues its stored payload. The handler's writes are made again.",
    )
    .addHelpText('after', REPLAY_HELP)
    .action(
      async (first: string | undefined, second: string | undefined, options: CorrectionOptions & AuditOptions) => {
        const decision = auditInfoOf(options, context);
        const name = eventNameOf(first, second, options.tenant);
        const isFiltered =
          hasFilter(options, name) || (options.release ?? options.appliedAfter ?? options.appliedBefore) !== undefined;
        if (isFiltered === (name !== undefined))
          throw new UserError('Select the events to replay with either an event ID or filters such as --release.');
        end(
          await (name === undefined
            ? replayMany(decision, options, context)
            : replayOne(name, decision, options, context)),
        );
      },
    );
}

async function replayMany(decision: AuditInfo, options: CorrectionOptions, context: Context): Promise<ExitCode> {
  requireApplicationFilter(options);
  if (isRepairSource(options.source ?? ''))
    throw new UserError('This command selects events, not repairs. Nothing was changed.');
  const opened = await openCorrection(options, context);
  const { services, filter, sources } = opened;
  if (filter.release !== undefined && filter.release === (await services.deployment.release())) {
    throw new UserError(
      `Release ${printable(filter.release)} is deployed, so replayed events would match again. Deploy the fix first. ` +
        'If the fault was outside this stack, select with --applied-after and --applied-before instead. Nothing was changed.',
    );
  }
  const checks = { sources, isSuperseded: createIsSuperseded(services, context) };
  const selection = selectionOf(filter, (each) => selectReplayable(services, checks, each));
  const act = (event: RecordedEvent) => replaySelected(services, event, decision);
  return runCorrection(
    { verb: 'Replay', selection, act, consequences: writesRepeat(filter.tenant) },
    opened,
    options,
    context,
  );
}

const writesRepeat = (tenant: string | undefined): readonly string[] => [
  'These events were APPLIED. Every write that they made will be made AGAIN, so a credit or an insert is doubled.',
  'Steps keep their idempotency keys and messages their IDs, so corrected ones are dropped as duplicates. A route gets a new Idempotency-Key, and every target of publish a new key.',
  `A replay suits a handler or route that did nothing, or that writes whole state. To correct wrong writes, use: ${suggest(`events repair${sourceFlags({ tenant })} --release RELEASE`, 'NAME')}`,
];

async function replayOne(
  name: EventName,
  decision: AuditInfo,
  options: CorrectionOptions,
  context: Context,
): Promise<ExitCode> {
  const { terminal, clock } = context;
  const services = await openHistory(options, context);
  const event = await requireNamedEvent(services, name);
  const stored = await requireStored(services, event);
  const { source, eventId } = stored;
  const hasOrder = isOrdered(await deployedSources(services.deployment), source, stored.types);
  const consequences = checkReplay(event, clock.now(), hasOrder, await listRepairs(services, event));

  for (const line of detailAsLines(detailOf(event))) terminal.note(line);
  for (const line of consequences) terminal.note(`- ${line}`);
  await confirm(terminal, `Replay ${nameOf(stored)}?`, options.yes === true);
  if (!(await replayEvent(services, event, stored, decision))) throw changedMeanwhile();
  const result = { kind: 'replayed', source, eventId, was: statusOf(event), ...decision };
  terminal.print(options.json === true ? asJsonLine(withTenantField(result)) : `${nameOf(stored)}  queued for replay`);
  return EXIT.done;
}

const SELECTION =
  'Select events with --release, or with both --applied-after and --applied-before. Other filters narrow the selection.';

const EXIT_CODES = `
Exit codes:
  0  success
  1  error
  2  interrupted, or some events could not be checked or queued`;

const REPAIR_HELP = `
${SELECTION}
Each event gets a repair once, even if you interrupt or repeat the command. To follow the repairs, list the events of
the source repair:NAME:SOURCE. The command needs the policy in the stack output HistoryPayloadPolicyArn.

Ctrl-C ends only the queueing. --stop also stops what is queued, but leaves the repairs that were applied. To undo those,
run another repair with --source repair:OLD:SOURCE. It selects the events to which the repair OLD was applied.
--release, --applied-after and --applied-before then refer to that repair, and the other filters to the event.
With such a source, or with event IDs, you need no release or period.
${EXIT_CODES}

Examples:
  npx oncehook events repair tenfold-credit --source stripe --release 3f9a1c --stack Webhooks
  npx oncehook events list --source repair:tenfold-credit:stripe --status parked
  npx oncehook events repair tenfold-credit evt_1PqZ evt_3TuB
  npx oncehook events repair tenfold-credit --stop
  npx oncehook events repair undo-tenfold --source repair:tenfold-credit:stripe`;

const REPLAY_HELP = `
A replay repeats every write. To correct wrong writes, use \`events repair\`. To hurry an event that is waiting for a
retry, use \`events retry\`. To retry a parked event and keep its completed steps, use \`dlq redrive\`.

${SELECTION}
Each selected event is applied once more, even if you interrupt or repeat the command. Events that have a repair, and
ordered events that are out of date, are skipped.
${EXIT_CODES}

Examples:
  npx oncehook events replay evt_1PqZ --reason 'the route did nothing'
  npx oncehook events replay --source stripe --release 3f9a1c --reason 'wrong plan name' --stack Webhooks`;
