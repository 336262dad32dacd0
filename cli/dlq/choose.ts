/**
 * Which messages of a DLQ are meant. Event ids are unique within a source alone, so a bare one may mean several events:
 * then it means none of them, and whoever gave it is told what there is. That is known only when the whole DLQ was looked
 * through, so nothing is chosen before that.
 */

import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { ParkReason } from '../../lambda/core/outcome.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { matchesType } from '../../lambda/core/wildcard.ts';
import { hasIdPart, withNextPart } from '../../lambda/providers/engine/event-name.ts';
import type { Deployment } from '../aws/deployment.ts';
import { isList, listOfTypes } from '../filter-values.ts';
import { requireSourceName } from '../known-source.ts';
import type { PlaceOptions } from '../options.ts';
import { pastedIdAdvice, withoutResidue } from '../pasted-text.ts';
import { printable, shellWord } from '../printable.ts';
import type { HeldMessages } from './hold-messages.ts';
import { type DeadLetter, type DlqName, readDeadLetter } from './read-dead-letter.ts';

/** Some messages of a DLQ; what is absent leaves none out. */
export interface DlqFilter {
  readonly queue: DlqName;
  readonly source?: string;
  /** An event's type, or the topic of an outbox message. */
  readonly type?: string;
  /** The reason as it is listed. */
  readonly because?: string;
  /** Exact event keys. */
  readonly keys?: ReadonlySet<string>;
}

/** More than a queue lets anybody hold at once. */
export const MAX_MESSAGES = 120_000;

/** The messages that a verb works on. */
export interface DlqChoice extends DlqFilter {
  readonly id?: string;
  /** @default all */
  readonly max?: number;
}

/** The options of a verb that changes something. */
export interface ChoiceOptions extends DlqChoice, PlaceOptions {
  readonly all?: true;
  readonly yes?: true;
}

export const isFiltered = ({ source, type, because }: DlqFilter): boolean => (source ?? type ?? because) !== undefined;

/** @throws UserError when all would be meant, and that was not said. */
export function requireChoice(options: ChoiceOptions): void {
  const { id, all } = options;
  if (id === undefined ? all === undefined && !isFiltered(options) : all !== undefined) {
    throw new UserError('Select messages with either --id ID or --all, or filter by --source, --type or --because.');
  }
}

const isMeant = ({ identity, types, reason }: DeadLetter, { source, type, because, keys }: DlqFilter): boolean =>
  (keys === undefined || keys.has(identity)) &&
  (source === undefined || identity.startsWith(inboxKey(source, ''))) &&
  (type === undefined || types.some((each) => matchesType(type, each))) &&
  (because === undefined || reason === because);

/**
 * Yields the matching messages of a DLQ in batches of up to ten. A type loses its pasted quotes only if no message has it
 * exactly as typed.
 *
 * @throws UserError if no message has the type and it looks like several types.
 */
export async function* listDeadLetters(held: HeldMessages, filter: DlqFilter): AsyncIterable<readonly DeadLetter[]> {
  const { type = '' } = filter;
  const cleaned = withoutResidue(type);
  const fallback: DeadLetter[][] = [];
  let hasExact = false;
  for (let batch = await held.next(); batch.length > 0; batch = await held.next()) {
    const read = batch.map((message) => readDeadLetter(filter.queue, message));
    hasExact ||= read.some(({ types }) => types.some((each) => matchesType(type, each)));
    if (cleaned !== type) fallback.push(read.filter((each) => isMeant(each, { ...filter, type: cleaned })));
    yield read.filter((each) => isMeant(each, filter));
  }
  if (hasExact) return;
  if (isList(type) && fallback.flat().length === 0) throw listOfTypes();
  yield* fallback;
}

/**
 * All messages that `id` means, copies of one event included; none when it was interrupted before all were seen.
 *
 * @throws UserError when it matches more than one event.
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
  const identities = [...new Set(bare.map(({ identity }) => identity))];
  if (identities.length <= 1) return bare;
  const shown = identities.map((identity) => printable(shellWord(identity))).join(', ');
  throw new UserError(
    `${printable(id)} matches more than one event: ${shown}. Use one of these IDs. Nothing was changed.`,
  );
}

/** By `<source>#<event id>`, an outbox id or a message id. */
const isNamed = (deadLetter: DeadLetter, id: string): boolean =>
  [deadLetter.message.messageId, deadLetter.identity].includes(id) ||
  (deadLetter.kind === 'outbox' && deadLetter.name.id === id);

/** Matches an event ID or a part of one, which other events may share. A type can be a part, but names no event. */
const hasPart = (deadLetter: DeadLetter, id: string): boolean =>
  withNextPart(deadLetter.identity).startsWith(withNextPart(id)) ||
  (deadLetter.kind === 'event' &&
    (deadLetter.envelope.eventId === id ||
      (!deadLetter.types.includes(id) && hasIdPart(deadLetter.envelope.eventId, id))));

export const noSuchMessage = (id: string): UserError =>
  new UserError(
    `Message not found in the DLQ: ${printable(shellWord(id))}. ${pastedIdAdvice(id) ?? 'Check the ID with dlq list.'} Messages are hidden while another operator reads the queue.`,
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
  receives: true,
  'retry-later-too-long': true,
  'retry-period-ended': true,
  'stale-read': true,
  unconfirmed: true,
  'unknown-source': true,
  unreadable: true,
};

/**
 * Checks a selection that matched nothing. It cannot be checked earlier: the DLQ may hold events of a removed source.
 *
 * @throws UserError for an ID, or for a filter value that cannot exist.
 */
export function explainNoMatch(deployment: Pick<Deployment, 'sourceNames'>, { id, source, because }: DlqChoice): void {
  requireSourceName(deployment, source);
  if (because !== undefined && !Object.hasOwn(REASONS, because)) {
    throw new UserError(`Unknown reason for --because. Valid reasons: ${Object.keys(REASONS).join(', ')}.`);
  }
  if (id !== undefined) throw noSuchMessage(id);
}
