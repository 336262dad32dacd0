import { commandOf, statementsOf } from '../transaction/sql-text.ts';
import { type Context, dispatch, sendAmbient, sendBound, type TextQuery } from './context.ts';
import type { Level } from './savepoints.ts';

/** Stands in for a connection that a handler checks out. `BEGIN`, `COMMIT` and `ROLLBACK` become a nested transaction. */
export interface Session<Tx, Result> {
  /** The session's context. Its level changes as the session begins and ends a nested transaction. */
  readonly context: Context<Tx>;
  /** Sends a query. @param outside Sends it on a real connection instead, if the event has already committed. */
  send(query: TextQuery<Tx, Result>, outside: () => Promise<Result>): Promise<Result>;
  /** Waits for the session's queries, and rolls back a transaction that was left open. */
  release(): Promise<void>;
}

/** Creates a session. @param resultOf Builds the library's result for a command that is emulated instead of sent. */
export function createSession<Tx, Result>(
  outer: Context<Tx>,
  resultOf: (command: string) => Result,
): Session<Tx, Result> {
  const { transaction } = outer;
  const { savepoints } = transaction;
  let nested: Level | undefined;
  // A connection runs its queries in order, even if the caller does not await BEGIN.
  let last: Promise<unknown> = Promise.resolve();

  const send: Session<Tx, Result>['send'] = async (query, outside) => {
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
      const sent = last.then(() => send(query, outside));
      last = sent.catch(() => {});
      return sent;
    },
    async release() {
      await last;
      if (nested?.isOpen) await savepoints.end(nested, 'ROLLBACK');
    },
  };
}
