/**
 * Decides whether an event may commit after one of its statements failed and the handler caught the error.
 *
 * A savepoint makes committing possible after any error, but that is right only if the error was about the handler's
 * data. After a server fault, a handler that catches every error would commit without a write that a retry could have
 * made.
 */
import { Permanent } from '../../../core/handler/handler-errors.ts';
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { isAborted, sqlStateOf } from './errors.ts';

/** Correct programs catch a unique violation, which means that their row already exists. */
const UNIQUE_VIOLATION = '23505';

/** Data exceptions and PL/pgSQL's `RAISE`, and Prisma's codes for invalid values. */
const DATA = /^(22|P0)...$|^P20(0[05-79]|1[239]|2[039]|33)$/;

/** Connection, resource, operator, system and internal errors. */
const SERVER_FAULT = /^(08|53|57|58|XX)/;

/**
 * Codes in the `SERVER_FAULT` classes that are not treated as faults, because correct programs catch them and a retry
 * is likely to repeat them: an unreachable foreign server, malformed parameters, a configured limit such as
 * `temp_file_limit`, a missing or existing file, and the default code of extensions, which PostGIS uses for an invalid
 * geometry.
 */
const NOT_A_FAULT = ['08001', '08P01', '53400', '58P01', '58P02', 'XX000'];

const QUERY_CANCELED = '57014';

/**
 * Prisma's codes for a record that does not exist, which is how it reports that no row matched.
 * @see https://www.prisma.io/docs/orm/reference/error-reference#error-codes
 */
const PRISMA_NOT_FOUND = /^P20(01|1[578]|25)$/;

/** Prisma's codes for failures of its connection, pool or transaction, and those of Accelerate. */
const PRISMA_FAULT = /^P([156]\d{3}|20(24|28|3[467]))$/;

/** What a caught error does to the event. */
export type CaughtVerdict = 'commit' | 'warn' | 'roll-back';

/** What is known about the statement that failed. */
interface FailedStatement {
  readonly isWrite: boolean;
  /** Whether the handler may have caused a cancellation itself. */
  readonly expectsCancel: boolean;
}

/** Classifies an error that the handler caught. Only errors that are known to be faults roll the event back. */
export function judgeCaught(error: unknown, { isWrite, expectsCancel }: FailedStatement): CaughtVerdict {
  const state = sqlStateOf(error);
  const { name, code, cause, clientVersion } = fieldsOf(error);
  // An aborted-transaction error only repeats an earlier error, which has already been classified.
  if (state === UNIQUE_VIOLATION || isAborted(error)) return 'commit';
  if (DATA.test(state || String(code))) return isWrite ? 'warn' : 'commit';
  if (state === QUERY_CANCELED && expectsCancel) return 'warn';
  if (state !== '') return SERVER_FAULT.test(state) && !NOT_A_FAULT.includes(state) ? 'roll-back' : 'warn';

  if (clientVersion !== undefined) {
    if (PRISMA_NOT_FOUND.test(String(code)) || name === 'PrismaClientValidationError') return 'commit';
    return PRISMA_FAULT.test(String(code)) || name === 'PrismaClientInitializationError' ? 'roll-back' : 'warn';
  }
  // A driver throws `TypeError` for a value that it cannot serialize, before it sends anything. That counts as a data
  // error.
  return name === 'TypeError' || memberAt(cause, 'name') === 'TypeError' ? 'commit' : 'warn';
}

/** Identifies an error for the log without its message, which can quote data. */
export function identifyError(error: unknown): string {
  const state = sqlStateOf(error);
  const { name = 'an unknown error', code } = fieldsOf(error);
  return state === '' ? String(/^P\d{4}$/.test(String(code)) ? code : name) : `SQLSTATE ${state}`;
}

/** Builds the stop for a caught error, with its frames but not its message. Either stack may have the handler's line. */
export function stopFor(error: unknown, awaitedAt: Error | undefined): Error {
  const stop = new Permanent(
    `The handler caught ${identifyError(error)} and continued. Rethrow it, or put the query between separate SAVEPOINT and RELEASE statements on work.tx. A redrive repeats writes made outside the transaction.`,
  );
  const { stack = '', message } = fieldsOf(error);
  const frames = `${awaitedAt?.stack}\n${String(stack).replace(String(message), '')}`.match(/^ {4}at .+/gm) ?? [];
  return Object.assign(stop, { stack: [String(stop), ...frames].join('\n') });
}
