import type { EventOrder } from './order.ts';

/**
 * The positions of Oncehook's own items in the commit transaction. DynamoDB reports cancellation reasons only by
 * position, so the code that builds the transaction, interprets its cancellation and counts its free items all use
 * these.
 */
export interface CommitPositions {
  /** The position of the sequence row, if the event is ordered. The inbox row is always at 0. */
  readonly order: number | undefined;
  /** The position of the `alsoOnce` row, if the handler named the change. */
  readonly alsoOnce: number | undefined;
  /** The position of the sequence shared between sources, if an ordered event has a scope. */
  readonly sharedOrder: number | undefined;
  /** The position of the `serialize` lock. */
  readonly lock: number | undefined;
  /** The position of the handler's first write, which equals the number of Oncehook's own items before it. */
  readonly writes: number;
}

export function positionsOf(commit: {
  readonly order: Pick<EventOrder, 'scope'> | undefined;
  readonly alsoOnce: unknown;
  readonly lock?: unknown;
}): CommitPositions {
  let next = 1;
  const assign = (part: unknown): number | undefined => (part === undefined ? undefined : next++);
  return {
    order: assign(commit.order),
    alsoOnce: assign(commit.alsoOnce),
    sharedOrder: assign(commit.order?.scope),
    lock: assign(commit.lock),
    writes: next,
  };
}

/**
 * The most items in one DynamoDB transaction.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_TransactWriteItems.html
 */
export const MAX_ITEMS_PER_COMMIT = 100;
