import type { InboxStore } from '../adapters/dynamodb/inbox-store.ts';
import type { ChangeName } from '../core/inbox/change-name.ts';
import { OUTBOX_SOURCE } from '../core/inbox/inbox-key.ts';
import type { InboxRow } from '../core/inbox/inbox-row.ts';

/** Reads a consumer's `alsoOnce` name from before 0.2.0, when consumers and event handlers shared one namespace. */
export async function readSharedName(
  inbox: Pick<InboxStore, 'read'>,
  { sharedKey }: ChangeName,
): Promise<InboxRow | undefined> {
  const row = sharedKey === undefined ? undefined : await inbox.read(sharedKey);
  return row?.appliedAs?.startsWith(OUTBOX_SOURCE) === true ? row : undefined;
}
