/**
 * Advances an event's sequences in its SQL transaction.
 *
 * The sequence row in DynamoDB is read in two cases. If SQL has no row yet, DynamoDB's position is used, so that a rule
 * can switch to `db.handler`. If SQL rejects the event as stale, DynamoDB may hold an operator's reset, because the CLI
 * cannot reach the database. A reset applies only to the position that the operator saw, and only once: a `reset:` row
 * records its use.
 */
import { isSamePosition, type StoredSequence, sequencesOf } from '../../../core/inbox/sequence.ts';
import { decideOrder, type OrderedChange, stopOf } from '../../../process/check-order.ts';
import { retryWrite } from '../../../process/retry-write.ts';
import type { Attempt } from '../../../process/store.ts';
import type { OutOfOrder } from '../../../process/verdict.ts';
import type { SqlStore } from '../transaction/tables.ts';

/** Returns a verdict if the event must not be applied. Safe to repeat within a transaction. */
export async function advanceOrder(
  attempt: Attempt,
  store: SqlStore,
  change: OrderedChange,
): Promise<OutOfOrder | undefined> {
  const { deps, claim, invocation } = attempt;
  const { order } = change;
  const results = new Map<string, 'created' | 'advanced' | 'stale'>();
  for (const { key, holder } of sequencesOf(claim.event, order)) {
    results.set(key, await store.advanceSequence(key, holder, order));
  }
  if ([...results.values()].every((result) => result === 'advanced')) return undefined;

  const resets = new Map<string, string>();
  async function read(key: string): Promise<StoredSequence | undefined> {
    const stored = results.get(key) === 'created' ? undefined : await store.readSequence(key);
    if (results.get(key) === 'advanced') return stored;
    const inDynamoDb = await retryWrite(deps, invocation, () => deps.inbox.readSequence(key));
    if (stored === undefined) return inDynamoDb;
    const all = inDynamoDb?.resets ?? [];
    const usedAt = all.length === 0 ? undefined : (await store.readSequence(`reset:${key}`))?.holder;
    let position = stored;
    // Apply the unused resets in order. A reset may start from the stored position, or from the result of an earlier
    // reset that no commit has stored yet.
    for (const { at, from, to } of all.slice(all.findLastIndex((reset) => reset.at === usedAt) + 1)) {
      if (!isSamePosition(from, stored) && !isSamePosition(from, position)) continue;
      resets.set(key, at);
      position = to;
    }
    return position;
  }

  const decision = await decideOrder(attempt, change, read);
  if (decision.kind !== 'in-order') return stopOf(decision);
  // The stale sequence rows cannot have changed since they were read, because a rejected upsert still locks its row.
  for (const { key, holder } of sequencesOf(claim.event, order)) {
    if (results.get(key) !== 'stale') continue;
    await store.setSequence(key, holder, decision.order.sequence);
    const resetAt = resets.get(key);
    if (resetAt !== undefined) await store.setSequence(`reset:${key}`, resetAt, '0');
  }
  return undefined;
}
