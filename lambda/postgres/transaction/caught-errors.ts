/**
 * Decides whether an event may commit after one of its statements failed and the handler caught the error.
 *
 * A savepoint makes committing possible after any error, but that is right only if the error was about the handler's
 * data. After a server fault, a handler that catches every error would commit without a write that a retry could have
 * made.
 */
import { isAborted, sqlStateOf } from './errors.ts';

/** Data exceptions, constraint violations and PL/pgSQL's `RAISE`. */
const DATA = /^(22|23|P0)/;

/** Connection, resource, operator, system and internal errors. */
const SERVER_FAULT = /^(08|53|57|58|XX)/;

/**
 * Codes in the `SERVER_FAULT` classes that are not treated as faults, because correct programs catch them and a retry
 * is likely to repeat them: an unreachable foreign server, malformed parameters, and the default code of extensions,
 * which PostGIS uses for an invalid geometry.
 */
const NOT_A_FAULT = ['08001', '08P01', 'XX000'];

const QUERY_CANCELED = '57014';

/**
 * Prisma's codes for invalid values, violated constraints and missing records.
 * @see https://www.prisma.io/docs/orm/reference/error-reference#error-codes
 */
const PRISMA_DATA = /^P20(0\d|1[1-9]|2[0359]|33)$/;

/** A missing table or column. */
const PRISMA_SCHEMA = /^P202[12]$/;

/** What a caught error does to the event. */
export type CaughtVerdict = 'commit' | 'warn' | 'roll-back';

/**
 * Classifies an error that the handler caught.
 *
 * @param hasOwnTimeout Whether the handler set `statement_timeout`, and so expects statements to be canceled.
 */
export function judgeCaught(error: unknown, hasOwnTimeout: boolean): CaughtVerdict {
  const state = sqlStateOf(error);
  // An aborted-transaction error only repeats an earlier error, which has already been classified.
  if (DATA.test(state) || isAborted(error)) return 'commit';
  if (state === QUERY_CANCELED && hasOwnTimeout) return 'warn';
  if (state !== '') return SERVER_FAULT.test(state) && !NOT_A_FAULT.includes(state) ? 'roll-back' : 'warn';

  const { name, code, cause, clientVersion } = Object(error);
  if (clientVersion !== undefined) {
    if (PRISMA_DATA.test(code) || name === 'PrismaClientValidationError') return 'commit';
    return PRISMA_SCHEMA.test(code) ? 'warn' : 'roll-back';
  }
  // A driver throws `TypeError` for a value that it cannot serialize, before it sends anything. That counts as a data
  // error.
  return name === 'TypeError' || Object(cause).name === 'TypeError' ? 'commit' : 'warn';
}

/** Identifies an error for the log without its message, which can quote data. */
export function identifyError(error: unknown): string {
  const state = sqlStateOf(error);
  const { name = 'an unknown error', code } = Object(error);
  return state === '' ? String(/^P\d{4}$/.test(code) ? code : name) : `SQLSTATE ${state}`;
}
