/**
 * How the runtime recognizes a handler from `oncehook/postgres`. The two are bundled separately, so they share a
 * registered symbol and error names instead of classes.
 */

/** The property of a SQL handler that holds its replacement for the DynamoDB attempt. */
export const SQL_ATTEMPT: unique symbol = Symbol.for('oncehook.sqlAttempt');

/** The error name of an attempt that was postponed because the database is unreachable or misconfigured. */
export const DATABASE_UNAVAILABLE = 'DatabaseUnavailable';

/** The error name of an event that was parked while its SQL record could not be checked. */
export const POSSIBLY_APPLIED = 'PossiblyApplied';

/** Whether `handler` was created by `db.handler` or `db.consumer`. */
export const isSqlHandler = (handler: unknown): boolean => typeof handler === 'function' && SQL_ATTEMPT in handler;
