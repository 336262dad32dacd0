import { UserError } from '../../../core/user-error.ts';
import { currentOutside, handlerScope } from '../transaction/scope.ts';
import { commandOf, statementsOf } from '../transaction/sql-text.ts';
import { type Context, dispatch, sendAmbient, sendBound, type TextQuery, traced } from './context.ts';
import type { Level } from './savepoints.ts';

/** Stands in for a connection that a handler checks out. `BEGIN`, `COMMIT` and `ROLLBACK` become a nested transaction. */
export interface Session<Tx, Result> {
  /** The session's context. Its level changes as the session begins and ends a nested transaction. */
  readonly context: Context<Tx>;
  /**
   * Sends a query.
   *
   * @param outside Sends it on a real connection that the caller holds until the release. It is called if the event has
   * already committed, or for a transaction in `outsideTransaction`, and never for a query that follows the release.
   */
  send(query: TextQuery<Tx, Result>, outside: () => Promise<Result>): Promise<Result>;
  /** Waits for the session's queries, and rolls back a transaction that was left open. */
  release(): Promise<void>;
}

/**
 * Creates a session.
 *
 * @param resultOf Builds the library's result for a command that is emulated instead of sent.
 * @param shared The unwrapped client, for queries that neither join the event nor may keep a connection.
 */
export function createSession<Tx, Result>(
  outer: Context<Tx>,
  resultOf: (command: string) => Result,
  shared: Tx,
): Session<Tx, Result> {
  const { transaction } = outer;
  const { savepoints } = transaction;
  let nested: Level | undefined;
  // A connection runs its queries in order, even if the caller does not await BEGIN.
  let last: Promise<unknown> = Promise.resolve();
  let isReleased = false;
  // Set while a transaction that began in `outsideTransaction` is open on the real connection.
  let isDetached = false;

  /** Nothing would end a transaction that began now, and the pool would hand its connection to someone else. */
  async function sendAfterRelease(query: TextQuery<Tx, Result>): Promise<Result> {
    if (!leavesOpen(query.sql, false)) return query.inside(shared);
    throw new UserError('A connection cannot begin a transaction after it was released. Check out another one.');
  }

  const sendOutside: Session<Tx, Result>['send'] = async (query, outside) => {
    const wasDetached = isDetached;
    isDetached = leavesOpen(query.sql, wasDetached);
    return wasDetached || isDetached ? outside() : query.inside(shared);
  };

  const send: Session<Tx, Result>['send'] = async (query, outside) => {
    const isOutside = currentOutside() !== undefined && handlerScope()?.phase === 'handler';
    if (isDetached || (isOutside && nested === undefined)) return sendOutside(query, outside);
    const [statement = '', ...others] = statementsOf(query.sql);
    const command = others.length === 0 && !/\band\s+chain\b/.test(statement) ? commandOf(statement) : undefined;
    const level = nested;
    if (command === undefined || command === 'ROLLBACK TO') {
      return level === undefined ? sendAmbient(outer, query, outside) : sendBound({ transaction, level }, query);
    }
    if (level === undefined) {
      const inside = async (at: Context<Tx>): Promise<Result> => {
        if (command === 'BEGIN') nested = await savepoints.begin(at.level, statement);
        return resultOf(command);
      };
      return dispatch(outer, inside, outside);
    }
    if (command === 'BEGIN') return resultOf(command);
    nested = undefined;
    return resultOf(await savepoints.end(level, command));
  };

  return {
    context: {
      transaction,
      get level() {
        return nested ?? outer.level;
      },
    },
    async send(query, outside) {
      const real = isReleased ? () => sendAfterRelease(query) : outside;
      const sent = last.then(() => send(query, real));
      last = sent.catch(() => {});
      return traced(sent);
    },
    async release() {
      isReleased = true;
      await last;
      if (nested?.isOpen) await savepoints.end(nested, 'ROLLBACK');
    },
  };
}

/** Whether a connection is in a transaction after it has run `sql`. */
function leavesOpen(sql: string, wasOpen: boolean): boolean {
  const last = statementsOf(sql).findLast((statement) => /^(BEGIN|COMMIT|ROLLBACK)$/.test(commandOf(statement) ?? ''));
  if (last === undefined || /\band\s+chain\b/.test(last)) return wasOpen;
  return commandOf(last) === 'BEGIN';
}
