/** The questions of `identity/same-payload.ts` for a dead letter, whose body may not be at hand. */
import { type InboxRow, isExpired, storedType } from '../core/inbox/inbox-row.ts';
import { correctedToken } from '../core/repair.ts';
import type { EpochMs } from '../core/time.ts';
import { ANY_PAYLOAD, type PayloadVerdict } from '../identity/same-payload.ts';
import { bodyHashOf, type DeadLetter, rowKeysOf } from './dead-letter.ts';

const nameOf = ({ hasUniqueId, envelope }: Extract<DeadLetter, { readonly kind: 'event' }>): string | undefined =>
  hasUniqueId === true ? ANY_PAYLOAD : envelope.wait?.parked?.payloadName;

/** What two dead letters with one ID share if they are copies or retries of each other. It is part of an object's key. */
export function parkedItemOf(deadLetter: DeadLetter): string {
  if (deadLetter.kind !== 'event') return JSON.stringify([deadLetter.types, bodyHashOf(deadLetter)]);
  const { envelope, types } = deadLetter;
  const content = nameOf(deadLetter) ?? [bodyHashOf(deadLetter) ?? envelope.body, envelope.itemIndex];
  // Two messages of one repair can correct different applications of its event.
  return JSON.stringify([content, types, correctedToken(envelope)]);
}

/**
 * Compares a dead letter's payload with the one that last claimed a row. The row of an earlier ID or of an ended dedup
 * window, and the row of a whole batch, say nothing about it.
 */
export function compareWithRow(deadLetter: DeadLetter, row: InboxRow, now: EpochMs): PayloadVerdict {
  if (row.key !== rowKeysOf(deadLetter)[0] || isExpired(row, now)) return 'unknown';
  const compare = (own: string | undefined, claimed: string | undefined) =>
    own === undefined || claimed === undefined ? 'unknown' : own === claimed ? 'same' : 'other';
  if (deadLetter.kind !== 'event') return compare(bodyHashOf(deadLetter), row.bodyHash);
  const { itemIndex, types } = deadLetter.envelope;
  const name = nameOf(deadLetter);
  if (itemIndex === 'all') return 'unknown';
  if (!types.map(storedType).includes(row.type)) return 'other';
  if (name === ANY_PAYLOAD) return 'same';
  // The entries of a batch share its body, and two of them can have one ID.
  return itemIndex === undefined ? compare(bodyHashOf(deadLetter), row.bodyHash) : compare(name, row.entryHash);
}
