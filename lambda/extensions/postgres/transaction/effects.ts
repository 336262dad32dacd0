/**
 * Observes a handler's statements on any adapter, to detect where running in the event's transaction changes their
 * behaviour.
 */

import { Permanent } from '../../../core/handler/handler-errors.ts';
import { RETRY_WROTE_NOTHING } from '../../../core/handler/sql-handler.ts';
import { memberAt } from '../../../core/unknown-value.ts';
import type { ClientSet } from './adapted-clients.ts';
import { type AdvisoryLocks, createAdvisoryLocks } from './advisory-locks.ts';
import { identifyError, judgeCaught, stopFor } from './caught-errors.ts';
import type { SqlQuery } from './database.ts';
import { isAborted, isUnparsed, namedError } from './errors.ts';
import { splitSql } from './split-sql.ts';
import { isWrite, localSettingsOf, type SavepointCommand, savepointCommandOf, textOf } from './sql-text.ts';
import type { Warn } from './warnings.ts';

/** A function that was passed to `afterCommit`. */
export interface Callback {
  readonly run: () => unknown;
  /** Set when the nested transaction in which it was registered rolls back. */
  isDropped: boolean;
}

/** What the handler has done in one transaction. */
export interface Effects {
  readonly warn: Warn;
  /** Runs one of Oncehook's own statements in the transaction. */
  readonly query: SqlQuery;
  /** Whether the transaction is on a database that a test put in place of the real one. */
  readonly isTest: boolean;
  /** In a test, the clients that would join the transaction on the real database. */
  productionClients?: ClientSet | undefined;
  readonly locks: AdvisoryLocks;
  /** In the order of registration. */
  readonly callbacks: Callback[];
  /**
   * Called for each new callback. An ambient client sets it to track rollbacks itself, because the savepoints of its
   * nested transactions do not pass through `watch`.
   */
  onCallback: ((callback: Callback) => void) | undefined;
  /** How many of the handler's queries have written. */
  writes(): number;
  /** The error that parks a SQL handler's event, if a query outside the handler's own savepoints raises `caught-error`. */
  swallowed(): Error | undefined;
  /** Call where the handler awaits a query that has failed, to add that line to the stop. */
  traceFailure(error: unknown): void;
  /** Sends one query of the handler. */
  watch<T>(send: () => Promise<T>, sql: string): Promise<T>;
  /**
   * Tracks the savepoint commands of a query that has succeeded, and drops the `afterCommit` callbacks that a rollback
   * to a savepoint undoes. `watch` does this for the SQL that it sees.
   */
  followSavepoints(sql: string): void;
  /** Call when the handler has succeeded. Raises its warnings, and returns an error if it must not commit. */
  judge(followsRollback: boolean): Error | undefined;
}

const wroteNothing = (): Error =>
  Object.assign(new Permanent(RETRY_WROTE_NOTHING.message), RETRY_WROTE_NOTHING, { stack: '' });

/** Creates the record for a transaction that has begun. */
export function createEffects(query: SqlQuery, warn: Warn, isTest: boolean): Effects {
  const locks = createAdvisoryLocks(query, warn);
  const callbacks: Callback[] = [];
  // The handler's own savepoints, each with the number of callbacks that preceded it.
  const savepoints: { readonly name: string; readonly callbacks: number }[] = [];
  const caught: { warn?: string; 'roll-back'?: string; commit?: string } = {};
  // Set once the handler has set a timeout, or has read the process ID that `pg_cancel_backend` needs.
  let mayCancel = false;
  let writes = 0;
  let swallowed: unknown;
  let awaitedAt: Error | undefined;

  const follow = (command: SavepointCommand | undefined): void => {
    if (command === undefined) return;
    const { verb, name } = command;
    if (verb === 'savepoint') return void savepoints.push({ name, callbacks: callbacks.length });
    const index = savepoints.findLastIndex((savepoint) => savepoint.name === name);
    if (index < 0) return;
    if (verb === 'rollback') callbacks.splice(savepoints[index]?.callbacks ?? 0);
    savepoints.splice(verb === 'release' ? index : index + 1);
  };

  return {
    warn,
    query,
    isTest,
    locks,
    callbacks,
    onCallback: undefined,
    writes: () => writes,
    swallowed: () => (swallowed === undefined ? undefined : stopFor(swallowed, awaitedAt)),
    traceFailure(error) {
      // The last call is the closest to the handler. Drizzle wraps the error.
      if (swallowed !== undefined && [error, memberAt(error, 'cause')].includes(swallowed)) awaitedAt = new Error();
    },
    followSavepoints: (sql) => splitSql(sql).map(savepointCommandOf).forEach(follow),
    watch(send, sql) {
      const split = splitSql(sql);
      const [statements, commands] = [split.map(textOf), split.map(savepointCommandOf)];
      mayCancel ||= setsTimeout(sql, statements);
      const doesWrite = statements.some(isWrite);
      const sent = locks.beforeSend(statements)?.then(send) ?? send();
      sent.then(
        () => {
          if (doesWrite) writes += 1;
          mayCancel ||= statements.some((statement) => statement.includes('pg_backend_pid'));
          commands.forEach(follow);
        },
        (error) => {
          const expectsCancel = mayCancel || savepoints.length > 0;
          const verdict = judgeCaught(error, { isWrite: doesWrite, expectsCancel });
          caught[verdict] ??= identifyError(error);
          if (verdict === 'warn' && savepoints.length === 0) swallowed ??= error;
          // An aborted transaction refuses the query's first statement.
          if (!isAborted(error) && !isUnparsed(error)) ranBeforeFailure(commands).forEach(follow);
        },
      );
      return sent;
    },
    judge(followsRollback) {
      if (caught['roll-back'] !== undefined) {
        const message = `The code caught ${caught['roll-back']}, a failure of the database that a retry may not repeat. The transaction was rolled back, so that the failed query's write is not lost.`;
        return namedError('CaughtDatabaseError', message);
      }
      if (caught.warn !== undefined) {
        warn('caught-error', `The code caught ${caught.warn} and continued, so that query's write may be missing.`);
      }
      // Writes are counted here, because the server cannot be asked after a lost connection. An unanswered request does
      // not count as a rollback, or every event that a route ignores would be parked after an outage.
      return followsRollback && writes === 0 ? wroteNothing() : undefined;
    },
  };
}

/**
 * The savepoint commands that a failed query is taken to have run, because PostgreSQL does not say which statement
 * failed. Those at its start have run. A later `SAVEPOINT` probably has, and without it a rollback to that savepoint
 * would be taken for one to an older savepoint of the same name. The last statement has never completed.
 *
 * @param commands The command of each statement, or `undefined` if it has none.
 */
function ranBeforeFailure(
  commands: readonly (SavepointCommand | undefined)[],
): readonly (SavepointCommand | undefined)[] {
  const firstOther = commands.indexOf(undefined);
  return commands
    .slice(0, -1)
    .filter((command, index) => firstOther < 0 || index < firstOther || command?.verb === 'savepoint');
}

/**
 * Whether the SQL may set `statement_timeout`. The name in `set_config($1, …)` is not visible, so it is assumed to be
 * that setting.
 */
const setsTimeout = (sql: string, statements: readonly string[]): boolean =>
  statements.some((statement) => /^set\b|\bset_config\b/.test(statement)) &&
  (/statement_timeout/i.test(sql) || localSettingsOf(sql).includes('$'));
