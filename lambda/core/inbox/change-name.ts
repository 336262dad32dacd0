import { inboxEventId, inboxKey } from './inbox-key.ts';

/** Identifies a change: either by its event, or by the name that the handler passed to `work.alsoOnce`. */
export interface ChangeName {
  readonly source: string;
  readonly eventId: string;
  /** The key of its inbox row. */
  readonly key: string;
  /** For a consumer's name: the key under which earlier releases stored it, together with the names of events. */
  readonly sharedKey?: string;
}

/**
 * The pseudo-source of `alsoOnce` names. Its keys cannot collide with an event's, because source names have no colon.
 */
export const ALSO_SOURCE = 'also:';

/** The key prefix of the names that consumers give. A message is never the twin of an event. */
export const ALSO_MESSAGE_SOURCE = 'also:outbox';

/**
 * Identifies a change that a consumer named with `alsoOnce`. Only its key differs from an event's name, because
 * idempotency keys derive from `source` and `eventId`.
 */
export function messageNamed(name: string): ChangeName {
  const shared = changeNamed(name);
  return { ...shared, key: inboxKey(ALSO_MESSAGE_SOURCE, shared.eventId), sharedKey: shared.key };
}

export function changeNamed(name: string): ChangeName {
  const eventId = inboxEventId(name);
  return { source: ALSO_SOURCE, eventId, key: inboxKey(ALSO_SOURCE, eventId) };
}
