import { inboxEventId, inboxKey, OUTBOX_SOURCE, outboxId } from '../core/inbox/inbox-key.ts';
import { retryWrite } from './retry-write.ts';
import type { Attempt } from './store.ts';

/**
 * Returns the topics that a replayed event emitted before, by reading the consumer's inbox rows. It is needed when the
 * event's own row lists no topics, as in rows written by earlier releases.
 */
export async function consumedTopics({ deps, claim, invocation }: Attempt): Promise<readonly string[]> {
  const topics: string[] = [];
  for (;;) {
    const key = inboxKey(OUTBOX_SOURCE, inboxEventId(outboxId(claim.event.key, topics.length + 1)));
    const row = await retryWrite(deps, invocation, () => deps.inbox.read(key));
    if (row === undefined) return topics;
    topics.push(row.type);
  }
}
