/**
 * The sequences that an ordered event must pass and advance.
 *
 * Each source has its own sequence per resource. Twins can arrive through different sources, and only the winner
 * commits, so neither source's sequence sees every change. An event therefore also uses the sequence of its rule's
 * scope. Without a scope, one that calls `alsoOnce` uses a sequence that, like the names, is shared by all sources.
 */
import type { ChangeName } from './change-name.ts';
import { sequenceKey } from './inbox-key.ts';
import type { EventOrder } from './order.ts';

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

/** The source's sequence, followed by the shared one if there is one. */
export function sequencesOf(
  event: ChangeName,
  { resource, scope }: EventOrder,
  alsoOnce: ChangeName | undefined,
): readonly SequenceEntry[] {
  const own = { key: sequenceKey(event.source, resource), holder: event.eventId };
  // Source names have no colon. The holder includes the source, because event IDs are unique only within one.
  if (scope !== undefined) return [own, { key: sequenceKey(`scope:${scope}`, resource), holder: event.key }];
  if (alsoOnce !== undefined) return [own, { key: sequenceKey(alsoOnce.source, resource), holder: alsoOnce.eventId }];
  return [own];
}

/** Whether the commit would reject the event. Sequences only grow, so a stale event stays stale. */
export function isStale(stored: StoredSequence | undefined, order: EventOrder, holder: string): boolean {
  if (stored === undefined) return false;
  const ahead = BigInt(order.sequence) - BigInt(stored.sequence);
  return ahead < 0n || (ahead === 0n && order.tie === 'drop' && stored.holder !== holder);
}
