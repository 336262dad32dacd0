/** What `events erase` prints before and after it acts. */
import type { Terminal } from '../../base/ports.ts';
import { abridged, plural, printable, shellWord } from '../../base/printable.ts';
import { suggest } from '../../base/suggest.ts';
import { findHeldSequences } from '../../dlq/held-sequences.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { asJsonLine, countOf, nameOf, withTenantField } from '../../records/report.ts';
import { shownStatusOfMessage } from '../../records/unfinished-messages.ts';
import { preview } from '../../toolkit/bulk.ts';
import { createTenantCounts } from '../../toolkit/tenant-counts.ts';
import { createPrintResult, previewLine, resultLine } from '../shared/bulk.ts';
import { deadLetterOf } from './discard-unfinished.ts';
import { type Item, keyOf, type Obstacle, type Selection, type Survey, type Unfinished } from './find-unfinished.ts';

export interface ReportOptions {
  readonly json?: true;
  readonly complete?: true;
  readonly tag?: string | undefined;
  readonly payloadValue?: string | undefined;
}

/** Enough to recognize the selection. What is discarded gets a longer list. */
const SAMPLE = 3;

/** One line of `--json`. */
export const asJson = (kind: string, { key, messageId }: Item, message?: string): string =>
  asJsonLine(withTenantField({ kind, ...splitKey(key), messageId, message }));

/** The item's name, as other commands take it. */
export const shownName = ({ key, messageId }: Item): string =>
  messageId === undefined ? nameOf(splitKey(key)) : printable(shellWord(messageId));

function counted(items: readonly Item[]): string {
  const messages = items.filter(({ messageId }) => messageId !== undefined).length;
  const events = items.length - messages;
  return [events > 0 ? countOf(events) : [], messages > 0 ? plural(messages, 'outbox message') : []]
    .flat()
    .join(' and ');
}

/** @returns the question to confirm. */
export async function previewSelection(
  services: HistoryServices,
  { keys, discardable, whole }: Selection,
  { events, unfinished }: Survey,
  fields: ReadonlyMap<string, readonly string[]>,
  { complete, tag }: ReportOptions,
  terminal: Terminal,
): Promise<string> {
  const question = `Permanently erase ${countOf(events.length)}`;
  const where = ({ key }: Item): string =>
    fields.has(key) ? `  matched in ${printable(abridged(fields.get(key)?.join(', ') ?? ''))}` : '';
  function list(items: Survey['unfinished'], title: string): Survey['unfinished'] {
    if (items.length > 0) terminal.note(`${counted(items)} ${title}:`);
    preview(terminal, items, (each) =>
      'event' in each
        ? `  ${previewLine(each.event)}${where(each)}`
        : `  ${shownStatusOfMessage(each.message).padEnd(10)}  ${shownName(each)} (${printable(each.message.topic)})${where(each)}`,
    );
    return items;
  }
  if (tag !== undefined) createTenantCounts('event', [...keys]).print(terminal);
  if (complete !== true) {
    terminal.note(`${countOf(events.length)} to erase.`);
    preview(terminal, events, previewLine);
    list(unfinished, 'unfinished, which only --complete stops');
    return `${question}?`;
  }

  if (whole !== undefined)
    terminal.note(
      'First remove the tenant from `findTenant` and wait a minute. Events that arrive later are not erased.',
    );
  const own = events.filter((event) => discardable.has(keyOf(event)));
  const others = events.length - own.length;
  terminal.note(
    `${countOf(events.length)} to erase${others > 0 ? `, of which ${others} may be another customer's and will not be discarded` : ''}.`,
  );
  for (const event of own.slice(0, SAMPLE)) terminal.note(`  ${previewLine(event)}`);
  if (own.length > SAMPLE) terminal.note(`  … and ${own.length - SAMPLE} more`);
  const withObstacle = (...obstacles: readonly Obstacle[]) =>
    unfinished.filter(({ key, obstacle }) => discardable.has(key) && obstacles.includes(obstacle));
  const unapplied = list(withObstacle('unapplied'), 'to DISCARD UNFINISHED');
  const waiting = list(
    withObstacle('queued', 'running'),
    'queued or running, which may still apply and send messages. Whatever is left unfinished is discarded',
  );
  const deadLetters = unapplied.flatMap((each) => ('event' in each ? deadLetterOf(each.event) : []));
  for (const warning of (await findHeldSequences(services, deadLetters)).values()) terminal.note(`Warning: ${warning}`);
  const later = waiting.length > 0 ? ', discard what stays unfinished' : '';
  return `${question}${unapplied.length > 0 ? `, discard ${counted(unapplied)} unfinished` : later}, and delete their dead letters?`;
}

const whyOf = (isPaused: boolean): Readonly<Record<Obstacle, string>> => ({
  unapplied: 'unfinished. Run the command again',
  running: 'an attempt is running. Run the command again when it has ended',
  queued: isPaused
    ? `queued behind a pause, and cannot be discarded. Run the command again after: ${suggest('resume')}`
    : 'queued, and cannot be discarded before an attempt. Run the command again later',
  'possibly-applied': 'the PostgreSQL transaction may have committed. Let it finish, or add --possibly-applied',
  'not-selected':
    'unfinished or in a DLQ, and not selected for discarding. Let it finish, or use dlq redrive or dlq discard',
  stuck: `stuck in the outbox table. Run the command again after: ${suggest('outbox redrive --id ID')}`,
});

const NOT_STOPPED =
  'unfinished or in a DLQ, and not stopped. Run the command again when that has ended, or add --complete to discard it';
const HELD_UP = 'not erased while a related event, message or dead letter may be left. Run the command again';
const INTERRUPTED = 'not erased before the interruption';
const NOT_SCANNED = 'not erased until the dead-letter queues can be read completely';

export function createReport({ json, complete }: ReportOptions, terminal: Terminal) {
  const [discarded, erased] = [new Map<string, Item>(), new Set<string>()];
  const print = createPrintResult(terminal, json, 'events');
  /** Prints the event at once, because after an error a second run could not find it by its value. */
  function onErased(key: string): void {
    if ((json || !complete) && !erased.has(key)) print(true, resultLine({ key, ok: true }, 'erased', json));
    erased.add(key);
  }
  return {
    erased: onErased,
    discarded(item: Item): void {
      const name = item.messageId ?? item.key;
      if (!discarded.has(name)) terminal.print(json ? asJson('discarded', item) : `${shownName(item)}  discarded`);
      discarded.set(name, item);
    },
    /** @returns whether anything remains. */
    result(
      events: readonly KnownEvent[],
      isErased: (event: KnownEvent) => boolean,
      unfinished: readonly Unfinished[],
      { isPaused, isScanned, isInterrupted }: Readonly<Record<'isPaused' | 'isScanned' | 'isInterrupted', boolean>>,
    ): boolean {
      const why = whyOf(isPaused);
      const remaining = new Map<string, Item & { readonly why: string }>();
      for (const key of events.filter((event) => !isErased(event)).map(keyOf))
        remaining.set(key, { key, why: isInterrupted ? INTERRUPTED : isScanned ? HELD_UP : NOT_SCANNED });
      for (const { obstacle, ...item } of unfinished.toReversed())
        remaining.set(item.messageId ?? item.key, {
          ...item,
          why: complete || obstacle === 'stuck' ? why[obstacle] : NOT_STOPPED,
        });
      for (const key of events.filter(isErased).map(keyOf)) onErased(key);
      if (json) for (const each of remaining.values()) terminal.print(asJson('remaining', each, each.why));
      for (const [reason, items] of Map.groupBy(remaining.values(), (each) => each.why)) {
        terminal.note(`Remaining: ${counted(items)}: ${reason}`);
        preview(terminal, items, (each) => `  ${shownName(each)}`);
      }
      return remaining.size > 0;
    },
    summary: (): string =>
      `${countOf(erased.size)} erased.${complete ? ` ${counted([...discarded.values()]) || 'Nothing'} discarded.` : ''}`,
  };
}

/** What may have the customer's data, but is outside the selection. */
interface Unselected {
  /** See `PayloadFindings`. */
  readonly gaps: readonly string[];
  /** Events that were erased earlier, and have data outside history. */
  readonly unsearched: readonly KnownEvent[];
  /** The number of matches that belong to tenants. */
  readonly ofTenants: number;
}

/** Ends the output, which would otherwise read as a success. */
export function noteIncomplete(
  { gaps, unsearched, ofTenants }: Unselected,
  { json }: ReportOptions,
  terminal: Terminal,
): void {
  const messages = [
    ...gaps,
    ...unsearched.map(
      (event) =>
        `Could not search ${nameOf(summaryOf(event))}, which was erased earlier but has data outside history. If it is the customer's, repeat the command with its ID.`,
    ),
  ];
  if (json) for (const message of messages) terminal.print(asJsonLine({ kind: 'remaining', message }));
  preview(terminal, messages, (message) => `Incomplete. ${message}`);
  if (ofTenants > 0)
    terminal.note(`Incomplete. Not selected: ${countOf(ofTenants)} of tenants. Repeat the command with --tenant.`);
}
