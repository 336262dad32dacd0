/**
 * Keeps a late replay from sending its event's messages twice.
 *
 * A replay emits the same message IDs again, and the consumer skips them only while it has their rows. The CLI checks that when
 * an operator clears or redrives the event. But the run can come days later, after failures, a park or a wait for a resend.
 */

import { AGE_MARGIN, mayBeForgotten } from '../core/inbox/dedup-window.ts';
import { consumerKey, outboxId } from '../core/inbox/inbox-key.ts';
import { type InboxRow, isExpired } from '../core/inbox/inbox-row.ts';
import { isAccepted } from '../core/risks.ts';
import { type EpochMs, epochMs, plus } from '../core/time.ts';
import { retryWrite } from './retry-write.ts';
import type { Attempt } from './store.ts';
import type { Stop } from './verdict.ts';

const FORGOTTEN = {
  name: 'MessagesForgotten',
  message:
    "the dedup window ended before this replay ran, so a consumer would apply the event's messages again. If that is harmless, redrive it with --process-expired. Otherwise make its writes by hand, and discard it",
};

/** Whether the consumer would recognize a message that is emitted now, given the message's row. */
export const isRemembered = (row: InboxRow | undefined, now: EpochMs): boolean =>
  row !== undefined && !isExpired(row, plus(now, AGE_MARGIN));

/** Parks a replay if the dedup window has ended since the operator's decision, and the consumer has forgotten a message. */
export async function checkReplay({
  deps,
  claim,
  context,
  invocation,
  readWindows,
}: Attempt): Promise<Stop | undefined> {
  const { clears, topics = [] } = claim.notes;
  const clearedAt = clears?.at(-1)?.at;
  if (clearedAt === undefined || topics.length === 0) return undefined;
  const now = deps.clock.now();
  const redrivenAt = isAccepted('age', context.accepted) ? claim.redrivenAt : undefined;
  const decidedAt = epochMs(Math.max(clearedAt, redrivenAt ?? 0));
  const isOldAt = (at: EpochMs): Promise<boolean> =>
    mayBeForgotten(claim, at, deps.window, () => retryWrite(deps, invocation, readWindows));
  if (!(await isOldAt(now)) || (await isOldAt(decidedAt))) return undefined;

  for (const index of topics.keys()) {
    const key = consumerKey(outboxId(claim.event.key, index + 1));
    const row = await retryWrite(deps, invocation, () => deps.inbox.read(key));
    if (!isRemembered(row, now)) return { kind: 'park', reason: 'expired', error: FORGOTTEN };
  }
  return undefined;
}
