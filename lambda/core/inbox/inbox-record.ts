import type { FailureSummary } from '../outcome.ts';
import type { InboxRow, InboxStatus } from './inbox-row.ts';
import type { SequenceConflict } from './sequence.ts';

/** What an operator did to an event, as its row keeps it. */
export interface HistoryEntry {
  /** ISO 8601 in UTC. */
  readonly at: string;
  readonly by: string;
  readonly reason: string;
  /** The status before. */
  readonly was: InboxStatus;
  /** When it had been applied, if it had. ISO 8601 in UTC. */
  readonly processedAt: string | undefined;
}

/** A row with what only people look at. */
export interface InboxRecord {
  readonly row: InboxRow;
  readonly processedAt: string | undefined;
  /** What the handler returned, as JSON has it; absent until the event is applied. */
  readonly result: unknown;
  /** The warnings of the attempt that processed the event. They are also in `result.warnings`, unless the handler set that. */
  readonly warnings?: readonly string[] | undefined;
  readonly lastError: (FailureSummary & { readonly at: string }) | undefined;
  /** The sequences that superseded the event. */
  readonly conflicts?: readonly SequenceConflict[] | undefined;
  /** The oldest first. */
  readonly history: readonly HistoryEntry[];
}

/** What is listed; a row that nobody can read has its key alone. */
export type ListedRow =
  | { readonly kind: 'row'; readonly record: InboxRecord }
  | { readonly kind: 'unreadable'; readonly key: string; readonly reason: string };

/**
 * Rows that one request reads.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_BatchGetItem.html
 */
export const MAX_KEYS_AT_ONCE = 100;
