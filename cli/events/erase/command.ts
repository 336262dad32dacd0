import { UserError } from '../../../lambda/core/user-error.ts';
import { plural } from '../../base/printable.ts';
import type { EventName } from '../../records/event-arguments.ts';
import { type HistoryServices, openEventServices, requireHistory } from '../../records/event-services.ts';
import { type KnownEvent, type RecordedEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { isOrdered } from '../../records/is-ordered.ts';
import { countOf } from '../../records/report.ts';
import type { EventFilter } from '../../records/search-history.ts';
import { indexedKeysOf } from '../../records/unfinished-messages.ts';
import { type AuditOptions, auditInfoOf } from '../../toolkit/audit-options.ts';
import { preview } from '../../toolkit/bulk.ts';
import { confirm } from '../../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../../toolkit/context.ts';
import { deployedSources } from '../../toolkit/deployed-sources.ts';
import { visibleWindow } from '../../toolkit/deployed-window.ts';
import { openTarget, type TargetOptions } from '../../toolkit/options.ts';
import { createTenantCounts } from '../../toolkit/tenant-counts.ts';
import { backfillEvent, planBackfill } from '../backfill/backfill.ts';
import {
  actOnEvents,
  type BulkOptions,
  type BulkPlan,
  previewAndRun,
  previewLine,
  selectionOf,
} from '../shared/bulk.ts';
import { type FilterOptions, filterOf, hasFilter } from '../shared/filter-options.ts';
import { watchFilter } from '../shared/watch-filter.ts';
import { eraseEvent, eraseInboxData, findBatchSiblings, omitErased, unerasableLocations } from './erase.ts';
import { noteInboxLeft, noteStillUnfinished, noteUnfinished } from './note-unfinished.ts';
import { findAllNamed, findMatching, wholeTenantOf, withTheirRepairs } from './select-erasable.ts';

export type BackfillOptions = FilterOptions & BulkOptions;

export interface EraseOptions extends FilterOptions, AuditOptions {
  readonly wholeBatch?: true;
  readonly inbox?: true;
}

export async function backfill(options: BackfillOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const services = await openHistory(options, context);
  const { filter, explainNoMatch } = watchFilter(services, await filterOf(options, services, terminal), {
    status: 'ignored',
  });
  const window = await visibleWindow(
    services.deployment,
    terminal,
    'only the window at the time of receipt is checked',
  );
  const sources = await deployedSources(services.deployment);
  const plan: BulkPlan<RecordedEvent> = {
    verb: 'Backfill',
    kind: 'queued',
    selection: selectionOf(filter, (each) => planBackfill(services, each, window ?? 'forever')),
    explainNoMatch,
    act: async ({ record }) => ((await backfillEvent(services, record)) ? { key: record.key, ok: true } : undefined),
    warning: {
      appliesTo: ({ record }) => isOrdered(sources, splitKey(record.key).source, record.types),
      describe: (count) =>
        `order applies to ${countOf(count)}, which newer events of ANY type for the same resource will supersede. ` +
        'If the new handler writes other fields, first give its order.resource a prefix of its own.',
    },
    missed: { why: 'No longer eligible', isExpected: true },
  };
  return previewAndRun(plan, options, context);
}

export async function erase(names: readonly EventName[], options: EraseOptions, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const [name] = names;
  const decision = auditInfoOf(options, context);
  if (hasFilter(options, name) === (name !== undefined)) {
    throw new UserError('Select the events to erase with either an event ID or filters such as --tag.');
  }
  const services = await openHistory(options, context);
  const filter = name === undefined ? await filterOf(options, services, terminal) : {};
  const whole = wholeTenantOf(filter);
  const found = await withTheirRepairs(
    services,
    await (name === undefined ? findFiltered(services, filter, context) : findAllNamed(services, names)),
  );
  // An erased event can still have data in its inbox row.
  const withInbox = options.inbox === true;
  const selected = withInbox ? found : await omitErased(services, found);
  const siblings = await findBatchSiblings(services, selected);
  if (siblings.length > 0 && options.wholeBatch !== true) {
    throw new UserError(
      `The selection shares a batch body with ${countOf(siblings.length)} outside it. ` +
        'Add --whole-batch to erase those too. Nothing was erased.',
    );
  }

  // Erase the other events of each batch first. After an interruption, they can be found only through selected events
  // that are not erased yet.
  const all = await withTheirRepairs(services, [...siblings, ...selected]);
  const events = withInbox ? all : await omitErased(services, all);
  if (filter.tag !== undefined)
    createTenantCounts(
      'event',
      events.map((event) => summaryOf(event).key),
    ).print(terminal);
  terminal.note(`${countOf(events.length)} to erase.`);
  terminal.note('Erasure cannot reach:');
  for (const location of unerasableLocations(options.tag !== undefined, withInbox, whole))
    terminal.note(`- ${location}`);
  preview(terminal, events, previewLine);
  const withErased = await withTheirRepairs(services, [...siblings, ...found]);
  const messages = await noteUnfinished(services, withErased, filter, options.yes === true, terminal);
  // A tenant's discarded message keeps its last error after its event has expired.
  const hasRows = async () => withInbox && (await indexedKeysOf(services, [], whole)).length > 0;
  if (events.length === 0 && !(await hasRows())) return EXIT.done;
  await confirm(
    terminal,
    `Permanently erase the payload, errors, responses, effects and tags of ${countOf(events.length)}${withInbox ? ', and their results and steps' : ''}?`,
    options.yes === true,
  );
  // The inbox comes first, so that a second run can still find the events by their tag.
  const left = withInbox ? await eraseInboxData(services, events, whole) : 0;
  const act = async (event: KnownEvent) => {
    await eraseEvent(services, event, decision);
    return { key: summaryOf(event).key, ok: true };
  };
  const candidates = events.map((event) => ({ event, skip: undefined }));
  const { code } = await actOnEvents({ kind: 'erased', act, total: events.length }, candidates, options, context);
  if (left > 0) terminal.note(`Not erased: ${plural(left, 'inbox row')} of unfinished events or messages.`);
  noteStillUnfinished(messages, options, whole, terminal);
  if (filter.tag !== undefined && !withInbox) noteInboxLeft(events, options.reason, terminal);
  return left === 0 ? code : EXIT.unexpected;
}

async function findFiltered(
  services: HistoryServices,
  given: EventFilter,
  { terminal }: Context,
): Promise<readonly KnownEvent[]> {
  const { filter, explainNoMatch } = watchFilter(services, given, { hidesCustomers: true });
  const found = await findMatching(services, filter);
  if (found.length === 0) await explainNoMatch(terminal);
  return found;
}

export const openHistory = async (options: TargetOptions, context: Context): Promise<HistoryServices> =>
  requireHistory(await openEventServices(await openTarget(options, context), context.clock));
