/**
 * `events erase` erases an event when it and its messages have ended: first its dead letters, then the inbox rows, and then
 * history. An event is selected through its history record, which is erased last, so the same command finds whatever an
 * interrupted run has left.
 *
 * `--complete` first discards what is unfinished. Without it, nothing is stopped or awaited.
 */

import { eventOfMessage } from '../../../lambda/core/inbox/inbox-key.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { printable } from '../../base/printable.ts';
import { splitSourceFilter } from '../../base/source-filter.ts';
import { isStopped } from '../../pause/pause.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import type { KnownEvent } from '../../records/event-summary.ts';
import { keysOf } from '../../records/find-repairs.ts';
import { runBulk } from '../../toolkit/bulk.ts';
import { confirm } from '../../toolkit/confirm.ts';
import { type Context, EXIT, type ExitCode } from '../../toolkit/context.ts';
import { WAS_BEHIND } from '../shared/wait-for-history.ts';
import type { Erasure, Selected } from './build-selection.ts';
import { type Discarding, deleteDeadLetters, discardRows } from './discard-unfinished.ts';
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
import { keyOf, type Selection, survey, type Unfinished } from './find-unfinished.ts';
import { notePlaces } from './note-places.ts';
import { createReport, noteIncomplete, previewSelection } from './report.ts';
import { noteRemnants } from './report-remnants.ts';
import type { Bodies } from './search-bodies.ts';
import { findErasedWithData, hasResult, withTheirRepairs } from './select-erasable.ts';

export async function eraseSelection(
  services: HistoryServices,
  erasure: Erasure,
  { all: events, whole, fields, remnants, bodies, matches, seen, gaps: unread, ofTenants, ...found }: Selected,
  context: Context,
): Promise<ExitCode> {
  const [{ filter, decision, options, isBehind }, { terminal }] = [erasure, context];
  // An erasure removes the tag or value, after which a second run could not find what is left. IDs and other filters can.
  const isByContent = (filter.tag ?? filter.payloadValue) !== undefined;
  // Example: a failing event's payload has a secret. History loses it at once, and the event still finishes.
  const isAtOnce = !isByContent && options.complete !== true;
  const erasable = new Set(events.flatMap(keysOf));
  const expired = found.scanned.map(({ id }) => eventOfMessage(id)).filter((key) => !erasable.has(key));
  const selection: Selection = {
    events,
    keys: new Set([...erasable, ...expired]),
    discardable: new Set([...found.discardable.flatMap(keysOf), ...(options.complete ? expired : [])]),
    whole,
    scanned: found.scanned,
    includesPossiblyApplied: options.possiblyApplied === true,
  };
  const before = await survey(services, selection);
  const unsure = before.unfinished.find(({ obstacle }) => obstacle === 'possibly-applied');
  if (unsure !== undefined) {
    throw new UserError(
      `The PostgreSQL transaction of ${printable(unsure.messageId ?? unsure.key)} may have committed, and discarding would lose its messages. ` +
        'Let it finish, or add --possibly-applied. Nothing was changed.',
    );
  }
  // Without a discard, what is unfinished now is left, even if it finishes during the confirmation.
  const mayOmit = isByContent && options.complete !== true;
  const omitted = mayOmit ? await findHeldUp(services, selection, events, bodies, before.unfinished) : new Set();
  const shown = { ...before, events: before.events.filter((event) => !omitted.has(linkOf(keyOf(event)))) };
  const question = await previewSelection(services, selection, shown, fields, options, terminal);
  if (shown.events.length + expired.length + bodies.loose.length > 0)
    await confirm(terminal, question, options.yes === true);

  const report = createReport(options, terminal);
  const unchecked = searchUnchecked(services, selection, options);
  let isComplete = false;
  let after = before;
  const ended = await runBulk(context, { summary: report.summary }, async ({ interruption, advance }) => {
    const job: Discarding = {
      services,
      selection,
      decision,
      context,
      interruption,
      onDiscarded: report.discarded,
      async onUnselected(deadLetter, item, record) {
        await remnants?.onDeadLetter(deadLetter, item);
        unchecked.onDeadLetter(deadLetter, item, record);
      },
    };
    const isPaused = isStopped(await (await services.deployment.worker()).state());
    const scanned = await deleteDeadLetters(
      job,
      options.complete ? await discardRows(job, isPaused) : before.unfinished,
    );
    if (interruption.aborted) return 'interrupted';

    const current = await survey(services, selection);
    const left = [...scanned.left, ...(await findStuck(services, selection))];
    const heldUp = await findHeldUp(services, selection, current.events, bodies, [...current.unfinished, ...left]);
    const hasEnded = (link: string): boolean => scanned.isComplete && !heldUp.has(link) && !omitted.has(link);
    const isFree = (key: string): boolean => selection.keys.has(key) && (isAtOnce || hasEnded(linkOf(key)));
    const free = current.events.filter((event) => isFree(keyOf(event)));
    const hasNoBodies = await eraseCopies(services, free, bodies, scanned.bodyHashes, terminal);
    if (scanned.isComplete) await eraseLoose(services, bodies, current.events, context);
    const isPostponed = !hasNoBodies && isByContent;
    const isReady = (key: string): boolean => !isPostponed && isFree(key);
    const ready = isPostponed ? [] : free;
    const messageIds = found.scanned.map(({ id }) => id).filter((id) => isReady(eventOfMessage(id)));
    const rows = await eraseInboxData(services, ready, messageIds, terminal, interruption);
    const changed = isAtOnce ? 0 : rows.left;
    if (changed > 0) terminal.note('History was not erased, because some work is unfinished. Run the command again.');
    const unerased = changed > 0 ? [] : await omitErased(services, ready, interruption);
    await eraseEvents(services, unerased, bodies, decision, interruption, (key) => {
      report.erased(key);
      advance(unerased.length);
    });
    if (interruption.aborted) noteErasedRows(rows, terminal);

    after = await survey(services, selection);
    const isDone = ({ record, inbox }: KnownEvent): boolean =>
      record?.erased !== undefined && !hasResult(inbox) && isReady(record.key) && changed === 0;
    const causes = { isPaused, isScanned: scanned.isComplete, isInterrupted: interruption.aborted };
    const hasRemains = report.result(after.events, isDone, [...after.unfinished, ...left], causes);
    isComplete = !hasRemains && hasNoBodies && rows.left === 0 && scanned.isComplete && !scanned.hasUnreadable;
    return interruption.aborted ? 'interrupted' : 'finished';
  });
  if (ended !== 'finished') return EXIT.unexpected;
  await notePlaces(services, after, erasure, terminal);
  const remaining = (await remnants?.finish([...selection.keys, ...matches.flatMap(keysOf)])) ?? [];
  await noteRemnants(services, remaining, { ...options, ...decision }, terminal);
  const hasOthers = unchecked.report(terminal) || remaining.length > 0;
  if (selection.keys.size + bodies.loose.length + bodies.gaps.size === 0 && !hasOthers) {
    const hasTenant = splitSourceFilter(options).tenant !== undefined;
    terminal.note(
      `Nothing was selected. Unless this is a repeat, check the spelling.${hasTenant ? ' Tenant IDs are case-sensitive.' : ''}`,
    );
  }
  const unsearched = isByContent ? await findErasedWithData(services, filter, seen) : [];
  const gaps = [...(isBehind ? [WAS_BEHIND] : []), ...unread, ...bodies.gaps];
  noteIncomplete({ gaps, unsearched, ofTenants }, options, terminal);
  return isComplete && !hasOthers && gaps.length + unsearched.length + ofTenants === 0 ? EXIT.done : EXIT.unexpected;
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
