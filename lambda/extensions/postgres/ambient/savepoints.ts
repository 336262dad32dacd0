/**
 * Runs code that was written for a pool on the single connection of one transaction.
 *
 * On a pool, a failed query or transaction affects no other. Savepoints give the same result, but they form a stack:
 * rolling one back undoes everything since it was set. So only the innermost level runs statements, one at a time, and
 * the outer levels wait.
 *
 * A nested transaction can itself be waiting for an outer level's query, which on a pool would use another connection.
 * To break that deadlock, the query is admitted into the nested transaction once that has been idle for a while. If the
 * nested transaction then rolls back, the whole transaction fails, because the query's caller was told that it
 * succeeded. Row locks do not stop an admitted query, so work that the nested transaction cannot have started waits
 * much longer before it is admitted.
 *
 * A query costs two round trips: one for its savepoint and one for itself. The savepoints of consecutive queries are
 * left on the stack and released together, because not every driver can send a release and the next savepoint as one
 * string.
 *
 * The queries of a nested transaction get no savepoints, because applications rely on a caught error aborting it.
 */

import { memberAt } from '../../../core/unknown-value.ts';
import type { SqlQuery } from '../transaction/database.ts';
import { isAborted, isConflict, isLockTimeout, namedError, sqlStateOf } from '../transaction/errors.ts';
import { DRIFT } from './drift.ts';

/** The transaction itself, or a nested transaction in it. */
export interface Level {
  readonly parent: Level | undefined;
  /** False once the code that began this level has ended it. Queries that are already waiting still run. */
  isOpen: boolean;
  /** Whether a query of an outer level was run inside this level to break a deadlock. */
  hasAdmitted: boolean;
  isRolledBack: boolean;
  /** Called when this level rolls back. */
  readonly rollbackListeners: (() => void)[];
}

/** The levels of one transaction. Each method waits for its turn on the connection. */
export interface Savepoints {
  readonly root: Level;
  /** The level whose savepoint was set last. */
  innermost(): Level;
  /** Runs a query of the level's own transaction object. Its failure aborts the level. */
  runIn<T>(level: Level, send: () => PromiseLike<T>): Promise<T>;
  /** Runs a query in its own savepoint. */
  runAlone<T>(level: Level, send: () => PromiseLike<T>, sql?: string): Promise<T>;
  /** Starts a nested transaction. `modes` may name an isolation level and `read only`. */
  begin(level: Level, modes: string): Promise<Level>;
  /** Ends a nested transaction. As in PostgreSQL, committing an aborted one rolls it back. A rollback never rejects. */
  end(level: Level, command: EndCommand): Promise<EndCommand>;
  /** Waits for nested transactions, then closes the root level and waits for its queries. */
  drain(): Promise<void>;
  /** Rejects every further query, whether or not the handler catches `error`. Returns the first such error. */
  fail(error: unknown): unknown;
}

/** How a transaction ends. */
export type EndCommand = 'COMMIT' | 'ROLLBACK';

/**
 * How long a nested transaction must be idle before a waiting query of an outer level is run inside it to break a
 * possible deadlock. Most remote calls take less time.
 */
const ADMIT_AFTER_MS = 1000;

/**
 * The same wait for a query that was started outside the nested transaction, and so is unlikely to be what it waits
 * for. It is twice Prisma's default transaction timeout, and less than the timeout of `forward`.
 */
const ADMIT_UNRELATED_AFTER_MS = 10_000;

interface Turn {
  readonly level: Level;
  readonly start: () => void;
  /**
   * `end` is the commit or rollback of a level, which never runs inside a deeper level. `unrelated` is work that the
   * innermost nested transaction did not start.
   */
  kind: 'work' | 'unrelated' | 'end';
}

/**
 * All nested transactions use this one name, because PostgreSQL resolves a repeated name to the innermost savepoint.
 */
const SAVEPOINT = 'savepoint oncehook';

/**
 * The savepoints that wrap single queries. In a series of queries, releasing the first savepoint also releases all the
 * later ones.
 */
const FIRST_QUERY = 'savepoint oncehook_first';
const NEXT_QUERY = 'savepoint oncehook_next';

/**
 * The limit on unreleased savepoints. Each can hold an entry in the server's lock table, which by default has 64 per
 * connection. Sending each `RELEASE` with the next `SAVEPOINT` would save little more, and Prisma and PGlite accept only
 * one statement at a time.
 */
const MAX_UNRELEASED = 16;

/**
 * SQLSTATEs of statements that fail only inside a transaction: CREATE DATABASE and the like, a procedure's COMMIT, using a new
 * enum value, and ALTER after a write.
 */
const CAUSED_BY_TRANSACTION = ['25001', '2D000', '55P04', '55006'];

/**
 * Matches the error of a maintenance statement, which cannot run in a transaction. These statements write no data, so
 * the event can commit without them.
 */
const MAINTENANCE = /\b(VACUUM|REINDEX|CLUSTER|INDEX CONCURRENTLY)\b/;

const createLevel = (parent?: Level): Level => ({
  parent,
  isOpen: true,
  hasAdmitted: false,
  isRolledBack: false,
  rollbackListeners: [],
});

/**
 * Creates the levels of a transaction whose statements `query` runs.
 *
 * @param hasCallbacks Whether the library runs transactions in callbacks. If so, the async context shows which
 * transaction a new one is nested in.
 * @param onDrift Receives a log message when a query of an outer level is run inside a nested transaction.
 */
export function createSavepoints(
  query: SqlQuery,
  hasCallbacks: boolean,
  onDrift: (message: string) => void,
): Savepoints {
  const root = createLevel();
  let unreleased = 0;
  const waiting: Turn[] = [];
  let innermost = root;
  let beginning = 0;
  let isBusy = false;
  let idleTimer: NodeJS.Timeout | undefined;
  let failure: { readonly error: unknown } | undefined;

  function startNext(idleMs = 0): void {
    if (isBusy) return;
    const mayAdmit = {
      work: innermost.hasAdmitted || idleMs >= ADMIT_AFTER_MS,
      unrelated: idleMs >= ADMIT_UNRELATED_AFTER_MS,
      end: false,
    };
    const next = waiting.find(({ level }) => level === innermost) ?? waiting.find(({ kind }) => mayAdmit[kind]);
    if (next === undefined) {
      if (waiting.every(({ kind }) => kind === 'end')) return;
      idleTimer ??= setTimeout(() => {
        idleTimer = undefined;
        startNext(idleMs + ADMIT_AFTER_MS);
      }, ADMIT_AFTER_MS);
      return;
    }
    clearTimeout(idleTimer);
    idleTimer = undefined;
    for (let level = innermost; level !== next.level && level.parent; level = level.parent) level.hasAdmitted = true;
    if (next.level !== innermost) onDrift(DRIFT.admitted);
    waiting.splice(waiting.indexOf(next), 1);
    isBusy = true;
    next.start();
  }

  function fail(error: unknown): unknown {
    failure ??= { error };
    clearTimeout(idleTimer);
    for (const { start } of waiting.splice(0)) start();
    return failure.error;
  }

  function requireIntact(): void {
    if (failure !== undefined) throw rolledBack();
  }

  async function inTurn<T>(level: Level, run: () => Promise<T>, kind: Turn['kind'] = 'work'): Promise<T> {
    requireIntact();
    await new Promise<void>((start) => {
      waiting.push({ level, kind, start });
      startNext();
    });
    try {
      requireIntact();
      return await run();
    } finally {
      isBusy = false;
      startNext();
    }
  }

  const control: SqlQuery = async (text) => {
    requireIntact();
    return query(text).catch((error) => Promise.reject(isAborted(error) ? error : fail(error)));
  };

  async function rollBack(savepoint: string): Promise<void> {
    try {
      await control(`rollback to ${savepoint}`);
      if (savepoint === SAVEPOINT) await control(`release ${savepoint}`);
    } catch (error) {
      fail(error);
    }
  }

  /** Releases the savepoints of single queries. Call it before anything that may set or end another savepoint. */
  async function releaseQueries(): Promise<void> {
    if (unreleased === 0) return;
    unreleased = 0;
    await control(`release ${FIRST_QUERY}`);
  }

  async function runAlone<T>(send: () => PromiseLike<T>, sql: string): Promise<T> {
    if (unreleased >= MAX_UNRELEASED) await releaseQueries();
    const savepoint = unreleased === 0 ? FIRST_QUERY : NEXT_QUERY;
    await control(savepoint);
    unreleased += 1;
    const result = await execute(send).catch((error) => rollBack(savepoint).then(() => Promise.reject(error)));
    // Release the savepoint now, so that `SET TRANSACTION READ ONLY` does not apply to later queries.
    if (/read[\s_]+only/i.test(sql)) await releaseQueries();
    return result;
  }

  async function execute<T>(send: () => PromiseLike<T>): Promise<T> {
    requireIntact();
    try {
      return await send();
    } catch (error) {
      // Fail the whole transaction for errors that sharing the event's transaction can cause. Otherwise, code that
      // catches such an error would commit without its write.
      if (isConflict(error) || isLockTimeout(error)) fail(error);
      const state = sqlStateOf(error);
      // The error message identifies the rejected statement in any locale, because PostgreSQL does not translate SQL
      // keywords.
      const refusal = state === '25001' ? `${error} ${memberAt(error, 'cause')}` : '';
      if (/ISOLATION/.test(refusal)) throw fail(isolationMismatch('another'));
      if (CAUSED_BY_TRANSACTION.includes(state) && !MAINTENANCE.test(refusal)) fail(error);
      throw error;
    }
  }

  async function requireIsolation(modes: string): Promise<void> {
    const wanted = /serializable/i.test(modes) ? 'serializable' : /repeatable/i.test(modes) && 'repeatable read';
    if (wanted === false) return;
    const [row] = await control("select current_setting('transaction_isolation') as level");
    if (row?.['level'] !== wanted && row?.['level'] !== 'serializable') throw fail(isolationMismatch(`the ${wanted}`));
  }

  async function enter(modes: string): Promise<Level> {
    await releaseQueries();
    await requireIsolation(modes);
    await control(SAVEPOINT);
    // PostgreSQL restores the access mode when the savepoint ends.
    if (/read\s+only/i.test(modes)) await control('set transaction read only');
    // Queries that are already waiting cannot have been started by this new transaction, so mark them as unrelated. Do
    // this only at the root: at a deeper level, an enclosing nested transaction may have started them.
    if (innermost === root) for (const turn of waiting) if (turn.kind === 'work') turn.kind = 'unrelated';
    innermost = createLevel(innermost);
    return innermost;
  }

  async function leave(level: Level, command: EndCommand): Promise<EndCommand> {
    innermost = level.parent ?? root;
    // Ending the level also ends the savepoints of its queries.
    unreleased = 0;
    try {
      if (command === 'COMMIT') return await control(`release ${SAVEPOINT}`).then(() => command);
    } catch (error) {
      if (!isAborted(error)) throw error;
    }
    if (level.hasAdmitted) throw fail(admittedQueryLost());
    level.isRolledBack = true;
    for (const listener of level.rollbackListeners) listener();
    await rollBack(SAVEPOINT);
    return 'ROLLBACK';
  }

  return {
    root,
    fail,
    innermost: () => innermost,
    runIn: (level, send) => inTurn(level, () => releaseQueries().then(() => execute(send))),
    runAlone: (level, send, sql = '') => inTurn(level, () => runAlone(send, sql)),
    begin(level, modes) {
      beginning += 1;
      return inTurn(level, () => enter(modes), hasCallbacks ? 'unrelated' : 'work').finally(() => {
        beginning -= 1;
      });
    },
    end(level, command) {
      level.isOpen = false;
      const ended = inTurn(level, () => leave(level, command), 'end');
      return command === 'COMMIT' ? ended : ended.catch(() => command);
    },
    async drain() {
      const idle = () => inTurn(root, async () => {}, 'end');
      // Close the root level only after nested transactions have ended, to avoid a deadlock: a nested transaction could
      // wait for a root query, that query for the commit, and the commit for the nested transaction.
      while (beginning > 0 || innermost !== root) await idle();
      root.isOpen = false;
      await idle();
    },
  };
}

/** The error for a query whose event did not commit. */
export const rolledBack = (): Error =>
  namedError('TransactionRolledBack', "The query was not run, because its event's transaction failed.");

/**
 * The error for a rollback that would also undo a query of an outer level, which was run inside the nested transaction.
 */
export const admittedQueryLost = (): Error =>
  namedError(
    'NestedRollback',
    'A nested transaction rolled back after an independent query had to run inside it. Finish that query before the nested transaction, or run it on the same client.',
  );

const isolationMismatch = (which: string): Error =>
  namedError(
    'IsolationMismatch',
    `A nested transaction asked for ${which} isolation level. Set that level with the \`isolation\` option of postgres().`,
  );
