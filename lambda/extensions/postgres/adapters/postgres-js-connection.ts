/**
 * Takes a connection from a postgres.js pool for one transaction. Oncehook sends `COMMIT` and `ROLLBACK` itself, because
 * the library's `begin` rolls back after any failed query, even one that a savepoint has undone.
 */
import { memberAt } from '../../../core/unknown-value.ts';
import type { Scope } from '../transaction/scope.ts';
import { execute, handlerOf, isVersion4, type PendingQuery, type Sql } from './postgres-js-query.ts';

/** A connection on which a transaction has begun. */
export interface SqlConnection {
  /** Sends a query, and leaves it pending. Rejects if the connection is lost. */
  send(query: PendingQuery): Promise<unknown>;
  /** Sends the transaction's last statement, and returns the connection to the pool. */
  end(command: 'commit' | 'rollback'): Promise<unknown>;
}

/**
 * Takes a connection and sends `statements`, which start with `BEGIN`. Sets `scope.disconnect` as soon as there is a
 * connection to close.
 *
 * @param begin The pool's own `begin`.
 */
export const beginOn = (pool: Sql, begin: Sql['begin'], statements: string, scope: Scope): Promise<SqlConnection> =>
  isVersion4(pool) ? reserve(pool, statements, scope) : holdBegin(pool, begin, statements, scope);

async function reserve(pool: Sql, statements: string, scope: Scope): Promise<SqlConnection> {
  const reserved = await pool.reserve();
  const handler = handlerOf(reserved);
  const begin = reserved.unsafe(statements);
  let isReleased = false;
  const release = (): void => {
    isReleased = true;
    reserved.release();
  };
  scope.disconnect = () => {
    if (!isReleased) begin.connection?.destroy();
    release();
  };
  await begin;
  return { send: (query) => execute(query, handler), end: (command) => reserved.unsafe(command).finally(release) };
}

/** The private members of a connection of version 3. */
interface Connection {
  /** Unless `release` is set, the connection returns to the pool as soon as it is outside a transaction. */
  readonly reserved: { release?: boolean } | null;
  terminate(): void;
}

/**
 * Version 3's `reserve` does not report a closed connection, and a query on one ends the process. Its `begin` does, by
 * rejecting. So this calls `begin` with a callback that never settles, and sends nothing after the rejection.
 */
async function holdBegin(pool: Sql, begin: Sql['begin'], statements: string, scope: Scope): Promise<SqlConnection> {
  const begun = Promise.withResolvers<Sql>();
  const lost = Promise.withResolvers<never>();
  lost.promise.catch(() => {});
  let connection: Connection | undefined;
  let isHeld = true;
  const lose = (error: unknown): void => {
    isHeld = false;
    lost.reject(error);
  };
  const close = (): void => {
    if (!isHeld) return;
    lose(new Error('Oncehook closed the connection.'));
    connection?.terminate();
  };
  const hold = (taken: Connection, query: PendingQuery): void => {
    connection = taken;
    // Keep the connection even if the handler ends the transaction, or Oncehook's next statements could run in another.
    if (taken.reserved) taken.reserved.release = true;
    // A busy pool queues BEGIN behind the application's queries, which closing the connection would fail.
    scope.disconnect = () => (query.active ? close() : undefined);
  };

  // `begin` creates its first query synchronously. That query's `onexecute` is the only way to reach the connection.
  const { unsafe } = pool;
  // A tracer's proxy returns a new wrapper for `unsafe` each time, and assigning that back would nest the wrappers.
  const original = Reflect.getOwnPropertyDescriptor(pool, 'unsafe')?.value ?? unsafe;
  pool.unsafe = (_text, _values, options) => {
    const query: PendingQuery = unsafe(statements, [], {
      onexecute(taken: Connection) {
        // `begin` passes this private option, which reserves the connection.
        (options as { onexecute(taken: Connection): void }).onexecute(taken);
        hold(taken, query);
      },
    });
    return query;
  };
  const neverEnd = (sql: Sql): Promise<never> => {
    scope.disconnect = close;
    begun.resolve(sql);
    return new Promise(() => {});
  };
  const holding = begin.call(pool, neverEnd);
  pool.unsafe = original;
  holding.catch((error) => {
    // After an error from the server, the connection is still open, in an aborted transaction.
    if (isHeld && !isSocketError(error)) connection?.terminate();
    lose(error);
  });

  const handler = handlerOf(await Promise.race([begun.promise, lost.promise]));
  const send = (query: PendingQuery): Promise<unknown> => {
    if (!isHeld) return lost.promise;
    return Promise.race([execute(query, handler), lost.promise]).catch((error) => {
      // The socket closes a moment after its error. A query sent in between would receive another query's result once
      // the pool has reconnected.
      if (isSocketError(error)) lose(error);
      throw error;
    });
  };
  return {
    send,
    end(command) {
      if (isHeld && connection?.reserved) connection.reserved.release = false;
      return send(pool.unsafe(command)).finally(() => lose(new Error('The transaction has ended.')));
    },
  };
}

/** Both Node.js and postgres.js set `errno` on the errors of a connection. */
const isSocketError = (error: unknown): boolean => memberAt(error, 'errno') !== undefined;
