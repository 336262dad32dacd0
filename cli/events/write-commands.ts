import { UserError } from '../../lambda/core/user-error.ts';
import type { EventName } from '../records/event-arguments.ts';
import { type HistoryServices, openEventServices, requireHistory } from '../records/event-services.ts';
import { splitKey, statusOf, summaryOf } from '../records/event-summary.ts';
import { isOrdered } from '../records/is-ordered.ts';
import { countOf, summaryAsLine } from '../records/report.ts';
import { type AuditOptions, auditInfoOf } from '../toolkit/audit-options.ts';
import { confirm } from '../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../toolkit/context.ts';
import { deployedSources } from '../toolkit/deployed-sources.ts';
import { visibleWindow } from '../toolkit/deployed-window.ts';
import { openTarget, type TargetOptions } from '../toolkit/options.ts';
import { type BackfillVerdict, backfillEvent, planBackfill } from './backfill.ts';
import { PREVIEWED, runBulk } from './bulk.ts';
import { eraseEvent, findBatchSiblings, omitErased, unerasableLocations } from './erase.ts';
import { type FilterOptions, filterOf, hasFilter } from './filter-options.ts';
import { findMatching, findNamed, withTheirRepairs } from './select-erasable.ts';

export interface BackfillOptions extends FilterOptions {
  readonly limit?: number;
  readonly yes?: true;
}

export interface EraseOptions extends FilterOptions, AuditOptions {
  readonly wholeBatch?: true;
}

const SKIPPED: readonly (readonly [BackfillVerdict, string])[] = [
  ['no-handler', 'the deployment has no handler for their type'],
  ['no-payload', 'no payload is stored'],
  [
    'too-old',
    'older than the dedup window. Decide for each one with oncehook events replay, which repeats its writes if it was ever applied',
  ],
];

export async function backfill(options: BackfillOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const services = await openHistory(options, context);
  const filter = await filterOf(options, services);
  const window = await visibleWindow(
    services.deployment,
    terminal,
    'only the window at the time of receipt is checked',
  );
  const plan = () => planBackfill(services, filter, window ?? 'forever');

  const counts: Record<BackfillVerdict, number> = { eligible: 0, 'no-handler': 0, 'too-old': 0, 'no-payload': 0 };
  const sources = await deployedSources(services.deployment);
  let ordered = 0;
  for await (const { record, verdict } of plan()) {
    counts[verdict] += 1;
    if (verdict === 'eligible' && isOrdered(sources, splitKey(record.key).source, record.types)) ordered += 1;
  }
  if (ordered > 0) {
    terminal.note(
      `Warning: order applies to ${countOf(ordered)}, which newer events of ANY type for the same resource will supersede. ` +
        'If the new handler writes other fields, first give its order.resource a prefix of its own.',
    );
  }
  for (const [verdict, why] of SKIPPED)
    if (counts[verdict] > 0) terminal.note(`Skipping ${countOf(counts[verdict])}: ${why}`);
  const total = Math.min(counts.eligible, options.limit ?? counts.eligible);
  const done = counts['too-old'] === 0 ? EXIT.done : EXIT.unexpected;
  terminal.note(`${countOf(total)} to backfill.`);
  if (total === 0) return done;
  await confirm(terminal, `Queue ${countOf(total)}, oldest first?`, options.yes === true);

  // Call `plan()` again instead of storing the previewed events. That keeps memory constant, and rechecks each event
  // after the wait for confirmation.
  const { code } = await runBulk(context, options, 'queued', total, plan(), async ({ record, verdict }) =>
    verdict === 'eligible' && (await backfillEvent(services, record)) ? { key: record.key, ok: true } : undefined,
  );
  return code === EXIT.done ? done : code;
}

export async function erase(name: EventName | undefined, options: EraseOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const decision = auditInfoOf(options, context);
  if (hasFilter(options) === (name !== undefined)) {
    throw new UserError('Select the events to erase with either an event ID or filters such as --tag.');
  }
  const services = await openHistory(options, context);
  const found = await withTheirRepairs(
    services,
    await (name === undefined ? findMatching(services, await filterOf(options, services)) : findNamed(services, name)),
  );
  const selected = await omitErased(services, found);
  const siblings = await findBatchSiblings(services, selected);
  if (siblings.length > 0 && options.wholeBatch !== true) {
    throw new UserError(
      `The selection shares a batch body with ${countOf(siblings.length)} outside it. ` +
        'Add --whole-batch to erase those too. Nothing was erased.',
    );
  }

  // Erase the other events of each batch first. After an interruption, they can be found only through selected events
  // that are not erased yet.
  const events = await omitErased(services, await withTheirRepairs(services, [...siblings, ...selected]));
  terminal.note(`${countOf(events.length)} to erase.`);
  terminal.note('Erasure cannot reach:');
  for (const location of unerasableLocations(options.tag !== undefined)) terminal.note(`- ${location}`);
  if (events.length === 0) return EXIT.done;
  for (const event of events.slice(0, PREVIEWED)) terminal.note(summaryAsLine(summaryOf(event)));
  const unfinished = events.filter((event) => ['queued', 'failed', 'parked'].includes(statusOf(event))).length;
  if (unfinished > 0) {
    terminal.note(
      `Not applied yet: ${countOf(unfinished)}. Queue messages are not erased, and history can no longer recover them.`,
    );
  }
  await confirm(
    terminal,
    `Permanently erase the payload, errors, responses, effects and tags of ${countOf(events.length)}?`,
    options.yes === true,
  );
  const { code } = await runBulk(context, options, 'erased', events.length, events, async (event) => {
    await eraseEvent(services, event, decision);
    return { key: summaryOf(event).key, ok: true };
  });
  return code;
}

export const openHistory = async (options: TargetOptions, context: Context): Promise<HistoryServices> =>
  requireHistory(await openEventServices(await openTarget(options, context), context.clock));
