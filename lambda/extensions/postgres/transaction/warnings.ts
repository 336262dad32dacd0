import type { EventWarning } from '../../../core/event-warning.ts';

/** The warnings that a transaction can raise. */
export const SQL_WARNINGS = [
  'outside-query',
  'caught-error',
  'after-commit-failed',
  'early-response',
  'retry-wrote-nothing',
  'changed-semantics',
  'unobserved-handler',
  'handler-error',
  'out-of-order',
] as const satisfies readonly EventWarning[];

/** A sign that the event's transaction may have changed what a handler or route does. @useDeclaredType */
export type SqlWarning = (typeof SQL_WARNINGS)[number];

/** Reports a warning. `message` goes to the log, so it must not quote SQL or data. */
export type Warn = (warning: SqlWarning, message: string) => void;

/**
 * The caller's view of a transaction: it supplies the event's rollback history, and receives warnings and rollbacks.
 */
export interface Observer {
  /** Called once for each message, and never for an ignored warning. */
  readonly warn: Warn;
  /** Whether an earlier run of the handler wrote, and was rolled back. */
  readonly followsRollback: boolean;
  /** Whether this run has emitted a message, which shows that it did not skip the event. */
  hasMessages?(): boolean;
  /** Called if this run wrote, and is not known to have committed. */
  onRollback(): void;
}

/** The warnings in the output of an event's record. An attempt that finds the record reports them again. */
export function warningsIn(output: string): readonly string[] {
  const { warnings = [] }: { readonly warnings?: readonly string[] } = JSON.parse(output);
  return warnings;
}

/** The log message for a query that a running handler sends outside its transaction. */
export const OUTSIDE_QUERY_WARNING =
  "A query ran outside the event's transaction, so a retry can repeat its writes. Wrap the shared client in ambient(), pass it to the adapter, and use only that client. If the query must survive a rollback, wrap it in outsideTransaction().";

/** The log message for an ambient query that starts after its handler has returned. */
export const LATE_QUERY_WARNING =
  "A query ran after the event's transaction had committed, so it is not retried if it fails or the process stops. Await the work that must not be lost, instead of leaving it to after(), waitUntil() or an unawaited promise.";

/** The log message for a write that `outsideTransaction` sends through one of the event's transaction objects. */
export const UNPROTECTED_WRITE_WARNING =
  'A write in outsideTransaction() used a transaction that belongs to the event, so it does not survive a rollback. Send it through the shared client.';
