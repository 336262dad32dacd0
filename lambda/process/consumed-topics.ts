import { inboxEventId, inboxKey, OUTBOX_SOURCE, outboxId } from '../core/inbox/inbox-key.ts';
import { retryWrite } from './retry-write.ts';
import type { Attempt } from './store.ts';

/** The topics of a replayed event whose row lists none, as rows of earlier releases do, from the consumer's own rows. */
export async function consumedTopics({ deps, claim, invocation }: Attempt): Promise<readonly string[]> {
  const topics: string[] = [];
  for (;;) {
    const key = inboxKey(OUTBOX_SOURCE, inboxEventId(outboxId(claim.event.key, topics.length + 1)));
    const row = await retryWrite(deps, invocation, () => deps.inbox.read(key));
    if (row === undefined) return topics;
    topics.push(row.type);
  }
}
