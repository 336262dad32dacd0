/**
 * A sequence stores the version of the last event that was applied to a resource. An ordered event is checked against
 * its sequences, and advances them.
 *
 * Each source has its own sequence per resource. Events that report the same change (twins) can arrive through
 * different sources, and only the first one commits, so neither source's sequence sees every change. An event therefore
 * also uses the sequence of its rule's scope.
 */

import type { ChangeName } from './change-name.ts';
import { inboxKey, sequenceKey, sourceOfMessage } from './inbox-key.ts';
import type { EventOrder } from './order.ts';
import { compareSequences, isInMilliseconds, isInSeconds, isWithinSecond } from './sequence-number.ts';
import { forTenant, splitTenant } from './tenant-keys.ts';

/** One sequence that an event takes part in. */
export interface SequenceEntry {
  readonly key: string;
  /** Identifies the event or change that set the number, so that a replay does not supersede itself. */
  readonly holder: string;
}

/** The last applied position of a sequence. */
export interface StoredSequence {
  readonly sequence: string;
  readonly holder: string;
}

/** An operator's reset of a sequence. */
export interface SequenceReset {
  /** ISO 8601 in UTC. */
  readonly at: string;
  readonly by: string;
  readonly reason: string;
  readonly from: StoredSequence;
  readonly to: StoredSequence;
}

/** A sequence in DynamoDB, with its resets, oldest first. */
export interface SequenceRow extends StoredSequence {
  readonly resets?: readonly SequenceReset[];
}

/** A sequence that rejected an event: the position that the event would have taken, and the one that it found. */
export interface SequenceConflict extends SequenceEntry, StoredSequence {
  readonly last: StoredSequence;
}

/** The key prefix of a scope's sequences, as the events of a qualified source use it. */
export const scopeOf = (source: string, scope: string): string =>
  forTenant(`scope:${scope}`, splitTenant(source).tenant);

/** The source's sequence, followed by its scope's if there is one. */
export function sequencesOf(
  event: ChangeName,
  { resource, scope }: EventOrder,
): readonly [SequenceEntry] | readonly [SequenceEntry, SequenceEntry] {
  const own = { key: sequenceKey(event.source, resource), holder: event.eventId };
  if (scope === undefined) return [own];
  // Source names have no colon. The holder includes the source, because event IDs are unique only within one.
  return [own, { key: sequenceKey(scopeOf(event.source, scope), resource), holder: event.key }];
}

type Position = Pick<EventOrder, 'sequence' | 'tie'>;

/**
 * What a stored sequence means for an event. The commit rejects the event in every case but `in-order`. A `stale` event
 * stays stale unless an operator resets the sequence.
 */
export function judgeSequence(
  stored: StoredSequence | undefined,
  order: Position,
  holder: string,
): 'in-order' | 'stale' | 'tie' | 'mixed-units' {
  if (stored === undefined) return 'in-order';
  const compare = (sequence: string, last: string) => {
    const ahead = compareSequences(sequence, last);
    if (ahead !== 0) return ahead > 0 ? 'in-order' : 'stale';
    if (order.tie === 'apply' || stored.holder === holder) return 'in-order';
    return order.tie === 'park' ? 'tie' : 'stale';
  };
  const found = compare(order.sequence, stored.sequence);
  const inOneUnit = (sequence: string, last: string) => {
    const converted = compare(sequence, last);
    return converted === found || converted === 'tie' ? converted : 'mixed-units';
  };
  if (isWithinSecond(stored.sequence, order.sequence) && order.tie !== 'drop' && stored.holder !== holder) return 'tie';
  if (isWithinSecond(order.sequence, stored.sequence) && order.tie !== 'apply' && stored.holder !== holder)
    return 'tie';
  if (isInSeconds(order.sequence) && isInMilliseconds(stored.sequence))
    return inOneUnit(`${order.sequence}000`, stored.sequence);
  if (isInMilliseconds(order.sequence) && isInSeconds(stored.sequence) && stored.holder !== holder)
    return inOneUnit(order.sequence, `${stored.sequence}000`);
  return found;
}

/**
 * For a time in milliseconds, the stored times in seconds that {@link judgeSequence} does not let it overwrite, although
 * they are lower numbers.
 */
export function newerSeconds({ sequence, tie }: Position): { readonly from: string; readonly to: string } | undefined {
  if (!isInMilliseconds(sequence)) return undefined;
  const from = Number(sequence.slice(0, 10)) + (tie === 'apply' ? 1 : 0);
  return isInSeconds(String(from)) ? { from: String(from), to: '9999999999' } : undefined;
}

export const isSamePosition = (a: StoredSequence | undefined, b: StoredSequence): boolean =>
  a?.holder === b.holder && compareSequences(a.sequence, b.sequence) === 0;

/** The inbox key of the event or `alsoOnce` name that holds a sequence. */
export const holderKeyOf = (key: string, { holder }: StoredSequence): string =>
  key.startsWith('scope:') ? holder : inboxKey(sourceOfMessage(key), holder);
