/** Applies `order` to a DynamoDB handler. An event without an order goes straight to `commit`. */
import { decideOrder, type OrderedChange, type OrderVerdict, stopOf } from './check-order.ts';
import { commit, type FinishedWork } from './commit.ts';
import { retryWrite } from './retry-write.ts';
import type { Run, RunResult } from './store.ts';
import { type OutOfOrder, retrySoon } from './verdict.ts';

const decide = (run: Run, change: OrderedChange): Promise<OrderVerdict> =>
  decideOrder(run, change, (key) => retryWrite(run.deps, run.invocation, () => run.deps.inbox.readSequence(key)));

/** Returns a verdict if the stored sequences stop the event. */
export async function findOutOfOrder(run: Run, known: Omit<OrderedChange, 'order'>): Promise<OutOfOrder | undefined> {
  const { order } = run.input;
  return order && stopOf(await decide(run, { ...known, order }));
}

/**
 * Commits the work. If a sequence rejects the commit but `decideOrder` allows the event, commits once more without
 * rerunning the handler.
 */
export async function commitInOrder(run: Run, work: FinishedWork): Promise<RunResult> {
  const first = await commit(run, work);
  if (work.order === undefined || first.verdict.kind !== 'stale') return first;

  const decision = await decide(run, { order: work.order, alsoOnce: work.unit.alsoOnce });
  if (decision.kind !== 'in-order') return { ...first, verdict: stopOf(decision) ?? sequenceChanged() };
  const second = await commit(run, { ...work, order: decision.order, isResent: true });
  return second.verdict.kind === 'stale' ? { ...second, verdict: sequenceChanged() } : second;
}

const sequenceChanged = () => retrySoon('SequenceChanged', 'another event advanced the sequence during the commit');
