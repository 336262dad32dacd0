import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import type { OperatorInbox } from '../aws/operator-inbox.ts';

type Inbox = Pick<OperatorInbox, 'readMany'>;

/** The readable rows with these keys. It skips an empty key, which is what a hashed message ID gives for its event. */
export async function readRows(inbox: Inbox, keys: readonly string[]): Promise<ReadonlyMap<string, InboxRecord>> {
  const rows = await inbox.readMany(keys.filter((key) => key !== ''));
  return new Map([...rows].flatMap(([key, listed]) => (listed.kind === 'row' ? [[key, listed.record]] : [])));
}
