/**
 * The sequences that an ordered event must pass and advance.
 *
 * Each source has its own sequence per resource. Twins can arrive through different sources, and only the winner
 * commits, so neither source's sequence sees every change. An event that calls `alsoOnce` therefore also uses a
 * sequence that, like the names, is shared by all sources.
 */
import type { ChangeName } from './change-name.ts';
import { sequenceKey } from './inbox-key.ts';
import type { EventOrder } from './order.ts';

/** One sequence that an event takes part in. */
export interface SequenceEntry {
  readonly key: string;
  /** The event ID or change name that is stored with the number, so that a replay does not supersede itself. */
  readonly holder: string;
}

/** The last applied position of a sequence. */
export interface StoredSequence {
  readonly sequence: string;
  readonly holder: string;
}

/** The source's sequence, followed by the shared one if the change has a name. */
export const sequencesOf = (
  event: ChangeName,
  order: EventOrder,
  alsoOnce: ChangeName | undefined,
): readonly SequenceEntry[] =>
  (alsoOnce === undefined ? [event] : [event, alsoOnce]).map(({ source, eventId }) => ({
    key: sequenceKey(source, order.resource),
    holder: eventId,
  }));

/** Whether the commit would reject the event. Sequences only grow, so a stale event stays stale. */
export function isStale(stored: StoredSequence | undefined, order: EventOrder, holder: string): boolean {
  if (stored === undefined) return false;
  const ahead = BigInt(order.sequence) - BigInt(stored.sequence);
  return ahead < 0n || (ahead === 0n && order.tie === 'drop' && stored.holder !== holder);
}
