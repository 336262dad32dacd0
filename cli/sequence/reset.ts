/**
 * Moves the sequences that superseded an event back to that event's number, so that the event can be applied while
 * older events stay superseded.
 *
 * The event's inbox row records the sequence values that superseded it. For a sequence stored in PostgreSQL, the CLI
 * has no other information, and the event's next attempt applies the reset
 * (`lambda/extensions/postgres/handler/advance-order.ts`). After an interruption, a second run resets the remaining sequences.
 */

import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { LOCK_PREFIX } from '../../lambda/core/inbox/lock.ts';
import { isSamePosition, type SequenceConflict, type SequenceRow } from '../../lambda/core/inbox/sequence.ts';
import { hasCapability } from '../../lambda/core/inbox/store-capabilities.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { OperatorSequences } from '../aws/operator-sequences.ts';
import { printable } from '../base/printable.ts';
import type { AuditInfo } from '../toolkit/confirm.ts';

/** A sequence to reset, and its DynamoDB row as it was read. */
export interface PlannedReset extends SequenceConflict {
  readonly seen: SequenceRow | undefined;
}

/**
 * Prevents a reset of a `serialize` lock, whose counter stops an attempt that has lost the lock from committing.
 *
 * @throws UserError if `key` is the key of a lock.
 */
export function requireNoLock(key: string): void {
  if (key.startsWith(LOCK_PREFIX))
    throw new UserError('Keys that start with lock: are serialize locks, not sequences. Nothing was changed.');
}

/** @throws UserError if no sequence superseded the event, or one has moved since. */
export async function planReset(
  sequences: OperatorSequences,
  record: InboxRecord | undefined,
): Promise<readonly PlannedReset[]> {
  if (record?.row.status === 'cleared') {
    throw new UserError(
      'The event is cleared. Reset the sequence once the event has been superseded again. Nothing was changed.',
    );
  }
  if (record?.conflicts === undefined) {
    throw new UserError(
      'No sequence is recorded as superseding this event. If an earlier release superseded it, replay it first. Nothing was changed.',
    );
  }
  const planned: PlannedReset[] = [];
  for (const conflict of record.conflicts) {
    requireNoLock(conflict.key);
    const seen = await sequences.read(conflict.key);
    const isInDynamoDb = !hasCapability(record.row.store, 'holdsSequences');
    if (isInDynamoDb && ![conflict, conflict.last].some((each) => isSamePosition(seen, each))) {
      throw moved(conflict.key);
    }
    planned.push({ ...conflict, seen });
  }
  return planned;
}

/** @throws UserError if the sequence has moved since it was planned. */
export async function resetSequence(
  sequences: OperatorSequences,
  { key, seen, last, sequence, holder }: PlannedReset,
  audit: AuditInfo & { readonly at: string },
): Promise<void> {
  if (!(await sequences.reset(key, seen, { ...audit, from: last, to: { sequence, holder } }))) throw moved(key);
}

const moved = (key: string): UserError =>
  new UserError(
    `${printable(key)} has moved since it superseded this event, and was not reset. Replay the event to see its current position.`,
  );
