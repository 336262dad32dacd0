/**
 * Selects DLQ messages by ID. Event IDs are unique only within a source, so an ID without its source can match several
 * events. In that case nothing is selected, and the error lists the matches. Detecting this requires reading the whole
 * DLQ first, unless `open-dlq.ts` finds the ID as the whole ID of a parked event.
 *
 * An ID selects a tenant's message only if the tenant is named, even if there is no other match. A tenant chooses its
 * event IDs, so it can imitate the ID or the key of the event that the operator means.
 */

import { consumerKey, eventOfMessage, inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { tenantOfKey, withoutTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { DeadLetter } from '../../lambda/keep/dead-letter.ts';
import { hasIdPart, idPrefixOf } from '../../lambda/providers/engine/event-id.ts';
import { nothingChanged } from '../base/cli-error.ts';
import { withoutBlankLines, withoutLineMarks } from '../base/pasted-text.ts';
import { printable, shellWord } from '../base/printable.ts';
import { splitSourceFilter } from '../base/source-filter.ts';
import { splitKey } from '../records/event-summary.ts';
import { refuseSecondEvent } from '../records/find-event.ts';
import type { DlqScan } from './scan-parked.ts';
import { type DlqFilter, listDeadLetters } from './select-messages.ts';

/** The most IDs to list in an error message. Thousands of tenants can share one. */
const MAX_NAMED = 20;

/**
 * Finds all items that match `id`, with each payload of one event. Returns none if the search was interrupted. An event's
 * ID selects its messages only if the event itself is not parked.
 *
 * @param needs With `first`, an exact match ends the search, so its other payloads may be missing. With `exact-messages`,
 * only its own ID selects a message.
 * @throws UserError if `id` lacks its tenant, matches more than one event, or matches none in a search that missed messages.
 */
export async function findDeadLetters(
  scan: DlqScan,
  filter: DlqFilter,
  id: string,
  interruption: AbortSignal,
  needs: 'all' | 'first' | 'exact-messages' = 'all',
): Promise<readonly DeadLetter[]> {
  const exact: DeadLetter[] = [];
  const partial: DeadLetter[] = [];
  for await (const deadLetters of listDeadLetters(scan, filter)) {
    exact.push(...deadLetters.filter((deadLetter) => isNamed(deadLetter, id)));
    partial.push(...deadLetters.filter((each) => hasPart(each, id) && (needs !== 'exact-messages' || isEvent(each))));
    if (needs === 'first' && exact.length > 0) break;
  }
  if (interruption.aborted) return [];
  if (exact.length > 0) return eventsOrElse(exact);
  const bare = eventsOrElse(partial);
  const missed = scan.missed();
  if (bare.length === 0 && missed !== undefined) {
    const notFound = `Message not found in the part of the DLQ that was read: ${printable(shellWord(id))}.`;
    throw new UserError(`${notFound} ${missed}`);
  }
  const identities = [...new Set(bare.map(({ identity }) => identity))];
  const lacksTenant =
    splitSourceFilter(filter).tenant === undefined &&
    bare.some((deadLetter) => tenantOfKey(deadLetter.identity) !== undefined && !hasKey(deadLetter, id));
  const [only] = identities.length === 1 && !lacksTenant ? bare : [];
  if (only !== undefined) refuseSecondEvent(only.kind === 'outbox' ? eventOfMessage(only.name.id) : only.identity, id);
  if (identities.length <= 1 && !lacksTenant) return bare;
  const names = identities.slice(0, MAX_NAMED).map((identity) => printable(shellWord(identity)));
  const shown = [...names, ...(identities.length > MAX_NAMED ? ['…'] : [])].join(', ');
  const noun = bare.some(isEvent) ? 'event' : 'message';
  throw nothingChanged(
    lacksTenant
      ? `This ID needs its tenant. It matches: ${shown}. Use one of these IDs, or add --tenant.`
      : `${printable(id)} matches more than one ${noun}: ${shown}. Use one of these IDs.`,
  );
}

const isEvent = ({ queue }: DeadLetter): boolean => queue === 'events';
const eventsOrElse = (all: readonly DeadLetter[]): readonly DeadLetter[] =>
  all.some(isEvent) ? all.filter(isEvent) : all;

/** The test for `--ids`. It takes no part of an ID, so that a stray word cannot select a message. */
export function createHasFullId(ids: readonly string[]): (deadLetter: DeadLetter) => boolean {
  const keys = new Set(ids.flatMap(spellingsOf));
  return (deadLetter) => keys.has(fullIdOf(deadLetter));
}

/** The IDs of `--ids` that selected none of these messages. */
export const missingIds = (ids: readonly string[], chosen: readonly DeadLetter[]): readonly string[] =>
  absentFrom(chosen, absentFrom(chosen, withoutBlankLines(ids)).map(withoutLineMarks));

/** The messages that `--ids` selects. An ID loses its Windows line end only if no message has it as it was typed. */
export const withIds = (ids: readonly string[], candidates: readonly DeadLetter[]): readonly DeadLetter[] =>
  candidates.filter(createHasFullId([...ids, ...absentFrom(candidates, ids).map(withoutLineMarks)]));

function absentFrom(deadLetters: readonly DeadLetter[], ids: readonly string[]): readonly string[] {
  const found = new Set(deadLetters.map(fullIdOf));
  return ids.filter((id) => !spellingsOf(id).some((key) => found.has(key)));
}

/** Outbox messages are compared by their row's key, because a held message has only the hash of a very long ID. */
const fullIdOf = (deadLetter: DeadLetter): string =>
  deadLetter.kind === 'outbox' ? deadLetter.rowKey : deadLetter.identity;
const spellingsOf = (id: string): readonly string[] => [id, consumerKey(id)];

/** Whether `--id` can select the message. */
export const matchesId = (deadLetter: DeadLetter, id: string): boolean =>
  isNamed(deadLetter, id) || hasPart(deadLetter, id);

/** Whether `id` is the message's `<source>#<event ID>`, outbox ID or SQS message ID. */
const isNamed = (deadLetter: DeadLetter, id: string): boolean =>
  [deadLetter.message.messageId, deadLetter.identity].includes(id) ||
  (deadLetter.kind === 'outbox' && deadLetter.name.id === id);

/**
 * Whether `id` is the event ID or one part of it, or a key without its tenant. Other events may share those. A part
 * that is the event's type does not count. An outbox message also matches the ID, a part of it, or the key of the event that emitted it.
 */
const hasPart = (deadLetter: DeadLetter, id: string): boolean =>
  hasKey(deadLetter, id) ||
  hasKey(deadLetter, id, plainKeyOf) ||
  (deadLetter.kind === 'outbox' && isOrHasPart(splitKey(eventOfMessage(deadLetter.name.id)).eventId, id)) ||
  (deadLetter.kind === 'event' &&
    (deadLetter.envelope.eventId === id ||
      (!deadLetter.types.includes(id) && hasIdPart(deadLetter.envelope.eventId, id))));

const isOrHasPart = (eventId: string, id: string): boolean => eventId !== '' && hasIdPart(eventId, id);

/** Whether `id` is the message's key or its first parts, or the key of its event, after `spell` has rewritten them. */
const hasKey = (deadLetter: DeadLetter, id: string, spell = (key: string): string => key): boolean =>
  idPrefixOf(spell(deadLetter.identity)).startsWith(idPrefixOf(id)) ||
  (deadLetter.kind === 'outbox' && [deadLetter.name.id, eventOfMessage(deadLetter.name.id)].map(spell).includes(id));

function plainKeyOf(key: string): string {
  const { source, eventId } = splitKey(key);
  return tenantOfKey(key) === undefined ? key : inboxKey(withoutTenant(source), eventId);
}
