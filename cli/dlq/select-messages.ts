/**
 * Selects messages in a DLQ. Event IDs are unique only within a source, so an ID without its source can match several
 * events. In that case nothing is selected, and the error lists the matches. Detecting this requires reading the whole
 * DLQ before selecting by ID.
 */

import { eventOfMessage, inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { ParkReason } from '../../lambda/core/outcome.ts';
import { originalSource } from '../../lambda/core/repair.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { matchesType } from '../../lambda/core/wildcard.ts';
import { hasIdPart, idPrefixOf } from '../../lambda/providers/engine/event-id.ts';
import type { Deployment } from '../aws/deployment.ts';
import { requireSourceName } from '../base/known-source.ts';
import { pastedIdAdvice, withoutResidue } from '../base/pasted-text.ts';
import type { Terminal } from '../base/ports.ts';
import { printable, shellWord } from '../base/printable.ts';
import { createSeenValues, type SeenValues } from '../base/seen-values.ts';
import { suggest } from '../base/suggest.ts';
import { splitKey } from '../records/event-summary.ts';
import { isList, listOfTypes } from '../toolkit/filter-values.ts';
import type { TargetOptions } from '../toolkit/options.ts';
import type { HeldMessages } from './hold-messages.ts';
import { type DeadLetter, type DlqName, readDeadLetter } from './read-dead-letter.ts';

/** A filter for DLQ messages. An absent field matches every message. */
export interface DlqFilter {
  readonly queue: DlqName;
  readonly source?: string;
  /** Whether `source` also covers the repairs of that source. */
  readonly withRepairs?: true;
  /** Called for each message that would match with `withRepairs`. */
  readonly onRepair?: (deadLetter: DeadLetter) => void;
  /** An event's type, or the topic of an outbox message. */
  readonly type?: string;
  /** A tag of the event, or of an outbox message's event. `openDlq` applies it. */
  readonly tag?: string;
  /** The park reason, as `dlq list` shows it. */
  readonly because?: string;
  /** Exact event keys. */
  readonly keys?: ReadonlySet<string>;
  /** Notes the values of each message that is read, whether or not it matches. */
  readonly seen?: SeenValues<'source' | 'type' | 'reason'>;
}

/** The SQS limit on in-flight messages, and so the most that one command can hold. */
export const MAX_MESSAGES = 120_000;

/** The messages that a subcommand acts on. */
export interface DlqChoice extends DlqFilter {
  readonly id?: string;
  /** @default all */
  readonly max?: number;
}

/** The options of a subcommand that changes the DLQ. */
export interface ChoiceOptions extends DlqChoice, TargetOptions {
  readonly all?: true;
  readonly yes?: true;
}

export const isFiltered = ({ source, type, tag, because }: DlqFilter): boolean =>
  (source ?? type ?? tag ?? because) !== undefined;

/** Adds what {@link explainNoMatch} needs to name the values that exist. */
export const withSeenValues = <Filter extends DlqFilter>(filter: Filter): Filter => ({
  ...filter,
  seen: createSeenValues('message', { source: filter.source, type: filter.type, reason: filter.because }),
});

/** @throws UserError if the options select nothing explicitly, or combine `--id` with `--all`. */
export function requireChoice(options: ChoiceOptions): void {
  const { id, all } = options;
  if (id === undefined ? all === undefined && !isFiltered(options) : all !== undefined) {
    throw new UserError(
      'Select messages with either --id ID or --all, or filter by --source, --type, --tag or --because.',
    );
  }
}

const matchesFilter = (
  { identity, types, reason }: DeadLetter,
  { source, withRepairs, type, because, keys }: DlqFilter,
): boolean =>
  (keys === undefined || keys.has(identity)) &&
  (source === undefined ||
    identity.startsWith(inboxKey(source, '')) ||
    (withRepairs === true && originalSource(splitKey(identity).source) === source)) &&
  (type === undefined || types.some((each) => matchesType(type, each))) &&
  (because === undefined || reason === because);

/**
 * Yields the matching messages of a DLQ in batches of up to ten. Pasted quotes are removed from the type filter only if
 * no message has the type exactly as typed.
 *
 * @throws UserError if no message has the type and it looks like a list of types.
 */
export async function* listDeadLetters(held: HeldMessages, filter: DlqFilter): AsyncIterable<readonly DeadLetter[]> {
  const { type = '' } = filter;
  const cleaned = withoutResidue(type);
  const fallback: DeadLetter[][] = [];
  let hasExact = false;
  for (let batch = await held.next(); batch.length > 0; batch = await held.next()) {
    const read = batch.map((message) => readDeadLetter(filter.queue, message));
    for (const { kind, identity, types, reason } of read)
      filter.seen?.add({
        source: kind === 'unreadable' ? undefined : splitKey(identity).source,
        type: types[0],
        reason,
      });
    for (const each of read)
      if (!matchesFilter(each, filter) && matchesFilter(each, { ...filter, withRepairs: true }))
        filter.onRepair?.(each);
    hasExact ||= read.some(({ types }) => types.some((each) => matchesType(type, each)));
    if (cleaned !== type) fallback.push(read.filter((each) => matchesFilter(each, { ...filter, type: cleaned })));
    yield read.filter((each) => matchesFilter(each, filter));
  }
  if (hasExact) return;
  if (isList(type) && fallback.flat().length === 0) throw listOfTypes();
  yield* fallback;
}

/**
 * Finds all messages that match `id`, including duplicates of one event. Returns none if the search was interrupted.
 *
 * @throws UserError if `id` matches more than one event, or none in a search that missed messages.
 */
export async function findDeadLetters(
  held: HeldMessages,
  filter: DlqFilter,
  id: string,
  interruption: AbortSignal,
): Promise<readonly DeadLetter[]> {
  const exact: DeadLetter[] = [];
  const bare: DeadLetter[] = [];
  for await (const deadLetters of listDeadLetters(held, filter)) {
    exact.push(...deadLetters.filter((deadLetter) => isNamed(deadLetter, id)));
    bare.push(...deadLetters.filter((deadLetter) => hasPart(deadLetter, id)));
  }
  if (interruption.aborted) return [];
  if (exact.length > 0) return exact;
  if (bare.length === 0 && held.missed() !== undefined) {
    const notFound = `Message not found in the part of the DLQ that was read: ${printable(shellWord(id))}.`;
    throw new UserError(`${notFound} ${held.missed()}`);
  }
  const identities = [...new Set(bare.map(({ identity }) => identity))];
  if (identities.length <= 1) return bare;
  const shown = identities.map((identity) => printable(shellWord(identity))).join(', ');
  const noun = filter.queue === 'events' ? 'event' : 'message';
  throw new UserError(
    `${printable(id)} matches more than one ${noun}: ${shown}. Use one of these IDs. Nothing was changed.`,
  );
}

/** Whether `--id` can select the message. */
export const matchesId = (deadLetter: DeadLetter, id: string): boolean =>
  isNamed(deadLetter, id) || hasPart(deadLetter, id);

/** Whether `id` is the message's `<source>#<event ID>`, outbox ID or SQS message ID. */
const isNamed = (deadLetter: DeadLetter, id: string): boolean =>
  [deadLetter.message.messageId, deadLetter.identity].includes(id) ||
  (deadLetter.kind === 'outbox' && deadLetter.name.id === id);

/**
 * Whether `id` is the event ID or one part of it, which other events may share. A part that is the event's type does
 * not count. An outbox message also matches the ID or key of the event that emitted it.
 */
const hasPart = (deadLetter: DeadLetter, id: string): boolean =>
  idPrefixOf(deadLetter.identity).startsWith(idPrefixOf(id)) ||
  (deadLetter.kind === 'outbox' && isEmittedBy(deadLetter.name.id, id)) ||
  (deadLetter.kind === 'event' &&
    (deadLetter.envelope.eventId === id ||
      (!deadLetter.types.includes(id) && hasIdPart(deadLetter.envelope.eventId, id))));

const isEmittedBy = (messageId: string, id: string): boolean =>
  [eventOfMessage(messageId), splitKey(eventOfMessage(messageId)).eventId].includes(id);

export const noSuchMessage = (id: string, queue: DlqName): UserError =>
  new UserError(
    `Message not found in the DLQ: ${printable(shellWord(id))}. ${pastedIdAdvice(id) ?? `Check the ID with \`${suggest(`dlq list --queue ${queue}`)}\`.`} Messages are hidden while another operator reads the queue.`,
  );

/** Every reason that `dlq list` can show for an event. */
export const REASONS: Readonly<Record<ParkReason | 'unreadable', true>> = {
  'ambiguous-id': true,
  'body-gone': true,
  crashes: true,
  expired: true,
  malformed: true,
  'max-attempts': true,
  'no-handler': true,
  'not-sent': true,
  operator: true,
  permanent: true,
  'possibly-applied': true,
  'rate-limited': true,
  receives: true,
  replaced: true,
  'retry-later-too-long': true,
  'retry-period-ended': true,
  'stale-read': true,
  stopped: true,
  unconfirmed: true,
  'unknown-source': true,
  unreadable: true,
};

/**
 * Explains a selection that matched nothing. The filters cannot be validated earlier, because the DLQ may
 * hold events of a source that has since been removed.
 *
 * @throws UserError if an ID was given, or if the source or park reason is unknown.
 */
export function explainNoMatch(
  deployment: Pick<Deployment, 'sourceNames'>,
  { id, source, because, queue, seen }: DlqChoice,
  terminal: Pick<Terminal, 'note'>,
): void {
  requireSourceName(deployment, source);
  if (because !== undefined && !Object.hasOwn(REASONS, because)) {
    throw new UserError(`Unknown reason for --because. Valid reasons: ${Object.keys(REASONS).join(', ')}.`);
  }
  if (id !== undefined) throw noSuchMessage(id, queue);
  seen?.explain(terminal);
}
