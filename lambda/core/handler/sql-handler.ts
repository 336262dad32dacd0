/**
 * How the runtime recognizes a handler from `oncehook/postgres`. The two are bundled separately, so they share
 * plain objects and error names instead of classes.
 */
import { hasCapability } from '../inbox/store-capabilities.ts';
import { storeOf } from './store-of.ts';

/** The error name of an attempt that was postponed because the database is unreachable or misconfigured. */
export const DATABASE_UNAVAILABLE = 'DatabaseUnavailable';

/** The error name of an event that was parked while its SQL record could not be checked. */
export const POSSIBLY_APPLIED = 'PossiblyApplied';

/** The error of a run that writes nothing after a rollback. It parks at once, because each retry could send an email. */
export const RETRY_WROTE_NOTHING = {
  name: 'RetryWroteNothing',
  message:
    "An earlier attempt's writes were rolled back, and this one wrote nothing. If a duplicate check outside PostgreSQL skipped it, set the marker in afterCommit(), delete this event's, and redrive, which repeats work outside the transaction. If no write is missing, discard it.",
} as const;

/** Whether `handler` was created by `db.handler` or `db.consumer`. */
export const isSqlHandler = (handler: unknown): boolean =>
  isFunction(handler) && hasCapability(storeOf(handler)?.name, 'usesSql');

const isFunction = (value: unknown): value is () => unknown => typeof value === 'function';
