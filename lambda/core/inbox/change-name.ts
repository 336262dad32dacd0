import { inboxEventId, inboxKey } from './inbox-key.ts';

/** What a change is known by: its event, or the name that its handler gave it because it comes as two events. */
export interface ChangeName {
  readonly source: string;
  readonly eventId: string;
  /** Of its row in the inbox. */
  readonly key: string;
}

/** What stands for the source of a given name. No event can have its key: the name of a source has no colon. */
export const ALSO_SOURCE = 'also:';

export function changeNamed(name: string): ChangeName {
  const eventId = inboxEventId(name);
  return { source: ALSO_SOURCE, eventId, key: inboxKey(ALSO_SOURCE, eventId) };
}
