/**
 * Keeps a replay from sending its event's messages twice.
 *
 * A replay emits the same message IDs again, and the consumer skips them only while it has their rows. An event's row can outlast
 * those: it never expires if the event has no time or is unfinished, and each replay renews it. The CLI asks before it clears or
 * redrives an event. The attempt asks again, because it can come days later, after failures, a park or a wait for a resend.
 */

import { AGE_MARGIN, type DedupWindow, mayBeForgotten, type ReadWindows } from '../core/inbox/dedup-window.ts';
import { consumerKey, outboxId } from '../core/inbox/inbox-key.ts';
import { type InboxRow, isExpired, MESSAGES_FORGOTTEN } from '../core/inbox/inbox-row.ts';
import { type EpochMs, plus } from '../core/time.ts';
import { retryWrite } from './retry-write.ts';
import type { Attempt } from './store.ts';
import type { Stop } from './verdict.ts';

const FORGOTTEN = {
  name: MESSAGES_FORGOTTEN,
  message:
    "the dedup window ended before this replay ran, so a consumer would apply the event's messages again. If that is harmless, redrive it with --process-expired. Otherwise make its writes by hand, and discard it",
};

interface Lookup {
  readonly now: EpochMs;
  readonly window: DedupWindow;
  readonly readWindows: ReadWindows;
  readonly readRow: (key: string) => Promise<InboxRow | undefined>;
}

/** Whether the event is older than the dedup window, and the consumer lacks the row of a message that it has emitted. */
export async function hasForgottenMessages(
  { key, receivedAt, topics = [] }: Pick<InboxRow, 'key' | 'receivedAt' | 'topics'>,
  { now, window, readWindows, readRow }: Lookup,
): Promise<boolean> {
  if (topics.length === 0 || !(await mayBeForgotten({ receivedAt }, now, window, readWindows))) return false;
  const rows = await Promise.all(topics.map((_topic, index) => readRow(consumerKey(outboxId(key, index + 1)))));
  return rows.some((row) => row === undefined || isExpired(row, plus(now, AGE_MARGIN)));
}

/** Parks a replay that would repeat a message, unless an operator has accepted that. */
export async function checkReplay({ deps, claim, invocation, readWindows }: Attempt): Promise<Stop | undefined> {
  const { event, receivedAt, notes } = claim;
  if (notes.wasCleared !== true || notes.mayRepeatMessages === true) return undefined;
  const lookup: Lookup = {
    now: deps.clock.now(),
    window: deps.window,
    readWindows: () => retryWrite(deps, invocation, readWindows),
    readRow: (key) => retryWrite(deps, invocation, () => deps.inbox.read(key)),
  };
  return (await hasForgottenMessages({ key: event.key, receivedAt, topics: notes.topics }, lookup))
    ? { kind: 'park', reason: 'expired', error: FORGOTTEN }
    : undefined;
}
