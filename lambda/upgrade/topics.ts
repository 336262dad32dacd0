import type { InboxStore } from '../adapters/dynamodb/inbox-store.ts';
import { consumerKey, outboxId } from '../core/inbox/inbox-key.ts';

/**
 * Returns the topics that an event has emitted, by reading the consumer's inbox rows. Before 0.2.0, the event's own row
 * did not list them, and a replay needs them to keep its messages' IDs.
 */
export async function recoverTopics(readRow: InboxStore['read'], eventKey: string): Promise<readonly string[]> {
  const topics: string[] = [];
  for (;;) {
    const row = await readRow(consumerKey(outboxId(eventKey, topics.length + 1)));
    if (row === undefined) return topics;
    topics.push(row.type);
  }
}
