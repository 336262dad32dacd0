import type { Sources } from '../../lambda/authoring/define-sources.ts';
import { OUTBOX_SOURCE } from '../../lambda/consume/read-message.ts';
import { ALSO_SOURCE } from '../../lambda/core/inbox/change-name.ts';
import { inboxEventId, inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isJoined, withNextPart } from '../../lambda/providers/engine/event-name.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';
import { knownSource } from '../known-source.ts';
import { printable, shellWord } from '../printable.ts';
import { listInbox } from './list.ts';

/** Whether a row's source is no source: of a message that a consumer applied, or of a change that was given a name. */
export const isOwnSource = (name: string): boolean => name === OUTBOX_SOURCE || name === ALSO_SOURCE;

/**
 * The row of an event, by the id that its provider shows or the one that the inbox lists. They differ where an id is
 * very long, and where a source names its events by several values, of which the provider shows the first.
 *
 * That first part is no key. It is looked for among the events that failed or were parked, which have an index, and only
 * then in the whole table.
 *
 * @param agreeToScan Called before the whole table is read. @throws UserError when it is not to be.
 * @throws UserError when the inbox has none or several, or no source is called so.
 */
export async function findEvent(
  inbox: OperatorInbox,
  sources: Sources,
  source: string,
  eventId: string,
  agreeToScan: (why: string) => Promise<void>,
): Promise<InboxRecord> {
  const names = new Set([eventId, inboxEventId(eventId)]);
  for (const name of names) {
    const found = await inbox.read(inboxKey(source, name));
    if (found !== undefined) return found;
  }
  if (!isOwnSource(source) && knownSource(sources, source).provider.id.some(isJoined)) {
    const prefix = inboxKey(source, withNextPart(eventId));
    const found = await findOne(inbox, prefix, false);
    if (found !== undefined) return found;
    await agreeToScan(`${printable(eventId)} is at most the first part of an id, and none that failed or was parked`);
    const finished = await findOne(inbox, prefix, true);
    if (finished !== undefined) return finished;
  }
  throw new UserError(
    `the inbox has no such event of ${source}: it was never claimed, or its dedup window is over (ids are case-sensitive)`,
  );
}

/** More than anybody chooses from. */
const MOST_NAMED = 20;

async function findOne(inbox: OperatorInbox, prefix: string, all: boolean): Promise<InboxRecord | undefined> {
  const keys: string[] = [];
  for await (const page of listInbox(inbox, { prefix, all, status: undefined, contains: undefined })) {
    keys.push(...page.map((listed) => (listed.kind === 'row' ? listed.record.row.key : listed.key)));
    if (keys.length > MOST_NAMED) break;
  }
  const [key] = keys;
  if (key === undefined) return undefined;
  // What was listed may be a moment old.
  if (keys.length === 1) return inbox.read(key);
  const ids = keys.map((each) => shellWord(each.slice(each.indexOf('#') + 1)));
  const shown = ids.slice(0, MOST_NAMED).map(printable).join(', ');
  throw new UserError(`several events begin so: ${shown}${ids.length > MOST_NAMED ? ', …' : ''}. Say which`);
}
