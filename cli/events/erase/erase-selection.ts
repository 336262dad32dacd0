/**
 * `events erase` erases an event when it and its messages have ended: first its dead letters, then the inbox rows, and then
 * history. An event is selected through its history record, which is erased last, so the same command finds whatever an
 * interrupted run has left.
 */

import { eventOfMessage } from '../../../lambda/core/inbox/inbox-key.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { printable } from '../../base/printable.ts';
import { splitSourceFilter } from '../../base/source-filter.ts';
import { isStopped } from '../../pause/pause.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import type { KnownEvent } from '../../records/event-summary.ts';
import { keysOf } from '../../records/find-repairs.ts';
import { type BulkRun, runBulk } from '../../toolkit/bulk.ts';
import { confirm } from '../../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../../toolkit/context.ts';
import { WAS_BEHIND } from '../shared/wait-for-history.ts';
import type { Erasure, Selected } from './build-selection.ts';
import { type DeadLettersLeft, type Discarding, deleteDeadLetters, discardRows } from './discard-unfinished.ts';
import {
  eraseEvents,
  eraseInboxData,
  findBatchSiblings,
  linkOf,
  linksOf,
  noteErasedRows,
  omitErased,
  withLinked,
} from './erase.ts';
import { eraseCopies, eraseLoose } from './erase-bodies.ts';
import { searchUnchecked } from './find-unchecked.ts';
import { keyOf, type Selection, type Survey, survey, type Unfinished } from './find-unfinished.ts';
import { notePlaces } from './note-places.ts';
import { createReport, noteIncomplete, previewSelection } from './report.ts';
import { noteRemnants } from './report-remnants.ts';
import type { Bodies } from './search-bodies.ts';
import { findErasedWithData, hasResult, withTheirRepairs } from './select-erasable.ts';

/**
 * What happens to an event that is unfinished, or has an unfinished message.
 *
 * - `discard-first`, with `--complete`: that work is discarded, and the event is then erased.
 * - `spare-unfinished`: the event stays whole, so that its tag or value can select it again.
 * - `at-once`: history loses the payload, which may have a secret, and the event still finishes.
 */
type Mode = 'discard-first' | 'spare-unfinished' | 'at-once';

/** An erasure removes the tag or value, after which a second run could not find what is left. IDs and other filters can. */
const isByContent = ({ filter }: Erasure): boolean => (filter.tag ?? filter.payloadValue) !== undefined;

function modeOf(erasure: Erasure): Mode {
  if (erasure.options.complete === true) return 'discard-first';
  return isByContent(erasure) ? 'spare-unfinished' : 'at-once';
}

/** What every phase of one erasure shares. */
interface Run {
  readonly services: HistoryServices;
  readonly erasure: Erasure;
  readonly selected: Selected;
  readonly selection: Selection;
  readonly mode: Mode;
  readonly context: Context;
  readonly report: ReturnType<typeof createReport>;
  readonly unchecked: ReturnType<typeof searchUnchecked>;
}

export async function eraseSelection(
  services: HistoryServices,
  erasure: Erasure,
  selected: Selected,
  context: Context,
): Promise<ExitCode> {
  const selection = selectionOf(selected, erasure);
  const report = createReport(erasure.options, context.terminal);
  const unchecked = searchUnchecked(services, selection, erasure.options);
  const run: Run = { services, erasure, selected, selection, mode: modeOf(erasure), context, report, unchecked };

  const confirmed = await confirmErasure(run);
  let erased: Erased | undefined;
  const ended = await runBulk(context, { summary: report.summary }, async (bulk) => {
    const stopped = await stopUnfinished(run, confirmed, bulk);
    if (!bulk.interruption.aborted) erased = await eraseEnded(run, confirmed, stopped, bulk);
    return bulk.interruption.aborted ? 'interrupted' : 'finished';
  });
  if (ended !== 'finished' || erased === undefined) return EXIT.unexpected;
  const hasMissed = await reportMissed(run, erased.after);
  return erased.isComplete && !hasMissed ? EXIT.done : EXIT.unexpected;
}

function selectionOf({ all: events, whole, scanned, discardable }: Selected, { options }: Erasure): Selection {
  const erasable = new Set(events.flatMap(keysOf));
  const expired = scanned.map(({ id }) => eventOfMessage(id)).filter((key) => !erasable.has(key));
  return {
    events,
    keys: new Set([...erasable, ...expired]),
    discardable: new Set([...discardable.flatMap(keysOf), ...(options.complete ? expired : [])]),
    whole,
    scanned,
    includesPossiblyApplied: options.possiblyApplied === true,
  };
}

interface Confirmed {
  readonly unfinished: Survey['unfinished'];
  /** The links of the events that the preview left out. They stay, even if they finish during the confirmation. */
  readonly omitted: ReadonlySet<string>;
}

/** Shows what will be erased, and asks. @throws UserError if the erasure is unsafe, or the operator declines. */
async function confirmErasure({ services, erasure, selected, selection, mode, context }: Run): Promise<Confirmed> {
  const [{ options }, { all, bodies, fields }, { terminal }] = [erasure, selected, context];
  const before = await survey(services, selection);
  const { unfinished } = before;
  const unsure = unfinished.find(({ obstacle }) => obstacle === 'possibly-applied');
  if (unsure !== undefined) {
    throw new UserError(
      `The PostgreSQL transaction of ${printable(unsure.messageId ?? unsure.key)} may have committed, and discarding would lose its messages. ` +
        'Let it finish, or add --possibly-applied. Nothing was changed.',
    );
  }
  const omitted =
    mode === 'spare-unfinished' ? await findHeldUp(services, selection, all, bodies, unfinished) : new Set<string>();
  const shown = { ...before, events: before.events.filter((event) => !omitted.has(linkOf(keyOf(event)))) };
  const question = await previewSelection(services, selection, shown, fields, options, terminal);
  const hasExpiredEvents = selection.keys.size > new Set(all.flatMap(keysOf)).size;
  if (shown.events.length > 0 || hasExpiredEvents || bodies.loose.length > 0)
    await confirm(terminal, question, options.yes === true);
  return { unfinished, omitted };
}

interface Stopped extends DeadLettersLeft {
  readonly isPaused: boolean;
}

/** Discards what may be discarded, and deletes the dead letters of what has ended. */
async function stopUnfinished(run: Run, { unfinished }: Confirmed, { interruption }: BulkRun): Promise<Stopped> {
  const { services, selection, context } = run;
  const job: Discarding = {
    services,
    selection,
    decision: run.erasure.decision,
    context,
    interruption,
    onDiscarded: run.report.discarded,
    async onUnselected(deadLetter, item, record) {
      await run.selected.remnants?.onDeadLetter(deadLetter, item);
      run.unchecked.onDeadLetter(deadLetter, item, record);
    },
  };
  const isPaused = isStopped(await (await services.deployment.worker()).state());
  const remaining = run.mode === 'discard-first' ? await discardRows(job, isPaused) : unfinished;
  return { ...(await deleteDeadLetters(job, remaining)), isPaused };
}

interface Erased {
  readonly after: Survey;
  /** Whether nothing of the selection is left. */
  readonly isComplete: boolean;
}

/** Erases the bodies, the inbox rows and then the records of the events that nothing holds up, and names the others. */
async function eraseEnded(
  { services, erasure, selected: { bodies }, selection, mode, context, report }: Run,
  { omitted }: Confirmed,
  stopped: Stopped,
  { interruption, advance }: BulkRun,
): Promise<Erased> {
  const { terminal } = context;
  const { isPaused, isComplete: isScanned } = stopped;
  const current = await survey(services, selection);
  const left = [...stopped.left, ...(await findStuck(services, selection))];
  const heldUp = await findHeldUp(services, selection, current.events, bodies, [...current.unfinished, ...left]);
  const hasEnded = (link: string): boolean => isScanned && !heldUp.has(link) && !omitted.has(link);
  const isFree = (key: string): boolean => selection.keys.has(key) && (mode === 'at-once' || hasEnded(linkOf(key)));
  const free = current.events.filter((event) => isFree(keyOf(event)));

  const hasNoBodies = await eraseCopies(services, free, bodies, stopped.bodyHashes, terminal);
  if (isScanned) await eraseLoose(services, bodies, current.events, context);

  const isPostponed = !hasNoBodies && isByContent(erasure);
  const isReady = (key: string): boolean => !isPostponed && isFree(key);
  const ready = isPostponed ? [] : free;
  const messageIds = selection.scanned.map(({ id }) => id).filter((id) => isReady(eventOfMessage(id)));
  const rows = await eraseInboxData(services, ready, messageIds, terminal, interruption);

  const hasChanged = mode !== 'at-once' && rows.left > 0;
  if (hasChanged) terminal.note('History was not erased, because some work is unfinished. Run the command again.');
  const unerased = hasChanged ? [] : await omitErased(services, ready, interruption);
  await eraseEvents(services, unerased, bodies, erasure.decision, interruption, (key) => {
    report.erased(key);
    advance(unerased.length);
  });
  if (interruption.aborted) noteErasedRows(rows, terminal);

  const after = await survey(services, selection);
  const isDone = ({ record, inbox }: KnownEvent): boolean =>
    record?.erased !== undefined && !hasResult(inbox) && isReady(record.key) && !hasChanged;
  const causes = { isPaused, isScanned, isInterrupted: interruption.aborted };
  const hasRemains = report.result(after.events, isDone, [...after.unfinished, ...left], causes);
  return { after, isComplete: !hasRemains && hasNoBodies && rows.left === 0 && isScanned && !stopped.hasUnreadable };
}

/** Names what may hold the customer outside the selection. @returns whether there is any. */
async function reportMissed(run: Run, after: Survey): Promise<boolean> {
  const { services, erasure, selection } = run;
  const [{ filter, decision, options, isBehind }, { terminal }] = [erasure, run.context];
  const { remnants, bodies, matches, seen, gaps: unread, ofTenants } = run.selected;
  await notePlaces(services, after, erasure, terminal);
  const remaining = (await remnants?.finish([...selection.keys, ...matches.flatMap(keysOf)])) ?? [];
  await noteRemnants(services, remaining, { ...options, ...decision }, terminal);
  const hasOthers = run.unchecked.report(terminal) || remaining.length > 0;
  if (selection.keys.size + bodies.loose.length + bodies.gaps.size === 0 && !hasOthers) {
    const hasTenant = splitSourceFilter(options).tenant !== undefined;
    terminal.note(
      `Nothing was selected. Unless this is a repeat, check the spelling.${hasTenant ? ' Tenant IDs are case-sensitive.' : ''}`,
    );
  }
  const unsearched = isByContent(erasure) ? await findErasedWithData(services, filter, seen) : [];
  const gaps = [...(isBehind ? [WAS_BEHIND] : []), ...unread, ...bodies.gaps];
  noteIncomplete({ gaps, unsearched, ofTenants }, options, terminal);
  return hasOthers || gaps.length + unsearched.length + ofTenants > 0;
}

/** A stuck message keeps its payload in the outbox table, even if it is discarded. */
async function findStuck({ deployment }: HistoryServices, { keys }: Selection): Promise<readonly Unfinished[]> {
  const ids: string[] = [];
  for await (const rows of (await deployment.outbox()).scan())
    ids.push(
      ...rows.flatMap((row) =>
        row.kind === 'unreadable' ? row.id : row.message.state === 'stuck' ? row.message.id : [],
      ),
    );
  return ids
    .map((messageId): Unfinished => ({ key: eventOfMessage(messageId), messageId, obstacle: 'stuck' }))
    .filter(({ key }) => keys.has(key));
}

/**
 * An event is erased together with its repairs, and with the events that share its body. So one of them holds up the
 * others if it is unfinished, or if it has appeared since the confirmation, as the entries of a queued batch do.
 *
 * @returns the links and body IDs of the events that must stay.
 */
async function findHeldUp(
  services: HistoryServices,
  selection: Selection,
  events: readonly KnownEvent[],
  bodies: Bodies,
  unfinished: readonly Unfinished[],
): Promise<ReadonlySet<string>> {
  const related = await withTheirRepairs(services, [...(await findBatchSiblings(services, events, bodies)), ...events]);
  const later = related.filter((event) => !selection.keys.has(keyOf(event)));
  const links = [...unfinished.map(({ key }) => linkOf(key)), ...later.flatMap((event) => linksOf(event, bodies))];
  return withLinked(links, events, bodies);
}
