/** Decides whether a parked item needs no decision any more. The keeper and the commands share this test. */

import { isDiscarded } from '../core/inbox/claim-verdict.ts';
import type { ListedRow } from '../core/inbox/inbox-record.ts';
import { type InboxRow, isFinished } from '../core/inbox/inbox-row.ts';
import { isDiscardedCopy } from '../core/inbox/message-verdict.ts';
import type { EpochMs } from '../core/time.ts';
import { type DeadLetter, rowKeysOf } from './dead-letter.ts';
import { compareWithRow } from './parked-payload.ts';
import type { ParkedStore } from './parked-store.ts';

/** Returns the dead letters whose own row has their payload, and is finished or has a discard that covers them. */
export async function findSettled(
  store: Pick<ParkedStore, 'loadObjects'>,
  readRows: (keys: readonly string[]) => Promise<ReadonlyMap<string, ListedRow>>,
  deadLetters: readonly DeadLetter[],
  now: EpochMs,
): Promise<ReadonlySet<DeadLetter>> {
  const rows = await readRows(deadLetters.flatMap((each) => rowKeysOf(each).slice(0, 1)));

  async function isSettled(deadLetter: DeadLetter): Promise<boolean> {
    const listed = rows.get(rowKeysOf(deadLetter)[0] ?? '');
    if (listed?.kind !== 'row' || compareWithRow(deadLetter, listed.record.row, now) !== 'same') return false;
    const { row } = listed.record;
    if (isFinished(row)) return true;
    if (!isCovered(deadLetter, row)) return false;
    // An earlier delivery can be parked later than one that the discard does not cover.
    const { queue, keys = [] } = deadLetter;
    for await (const page of store.loadObjects(keys.length > 1 ? [{ queue, identityHash: '', keys }] : []))
      if (!page.every((each) => isCovered(each, row))) return false;
    return true;
  }

  const settled = new Set<DeadLetter>();
  for (const deadLetter of deadLetters) if (await isSettled(deadLetter)) settled.add(deadLetter);
  return settled;
}

function isCovered(deadLetter: DeadLetter, row: InboxRow): boolean {
  if (deadLetter.kind === 'event') return isDiscarded(row, deadLetter.envelope.receivedAt);
  if (deadLetter.kind === 'unreadable' || deadLetter.createdAt === undefined) return false;
  return isDiscardedCopy(row, { createdAt: deadLetter.createdAt, bodyHash: row.bodyHash });
}
