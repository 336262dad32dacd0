import {
  execute,
  handlerOf,
  isPostgresJs,
  type PendingQuery,
  type Sql,
  settle,
  textOf,
} from '../adapters/postgres-js-query.ts';
import {
  LEVEL,
  redirectSql,
  runNested,
  type SqlLevel,
  type TransactionSql,
  transactionSql,
} from '../adapters/postgres-js-redirect.ts';
import { sendOnPool } from '../adapters/postgres-js-watch.ts';
import {
  type Context,
  dispatch,
  type Library,
  nest,
  resolveBound,
  sendAmbient,
  sendBound,
  type TextQuery,
} from './context.ts';
import { createSession } from './session.ts';

/** Ambient support for a postgres.js pool. */
export const POSTGRES_JS: Library<Sql, TransactionSql> = {
  name: 'postgres.js',
  isClient: isPostgresJs,
  isTransaction: (tx) => LEVEL in tx,
  wrap(pool, current) {
    const handler = handlerOf(pool);
    const sql = redirectSql(pool, (query) => {
      const context = current();
      if (context === undefined) return sendOnPool(pool, query, handler);
      void settle(pool, query, () => sendAmbient(context, toQuery(query), () => execute(query, handler)));
    });
    // Outside an event, each method returns the library's own promise, which in version 4 can be canceled.
    const joining =
      (method: 'begin' | 'reserve', inside: (at: Context<TransactionSql>, args: unknown[]) => Promise<unknown>) =>
      (...args: unknown[]): Promise<unknown> => {
        const context = current();
        const outside = (): Promise<unknown> => Reflect.apply(pool[method], pool, args);
        if (context === undefined) return outside();
        const joined = dispatch(context, (at) => inside(at, args), outside);
        // There is no wait for a connection to cancel.
        return Object.assign(joined, { cancel: async () => {}, signal: () => joined });
      };
    Object.assign(sql, {
      begin: joining('begin', (at, args) =>
        runNested(
          pool,
          nestIn(() => at),
          args,
        ),
      ),
      reserve: joining('reserve', async (at) => reserve(pool, at)),
    });
    return Object.setPrototypeOf(sql, pool);
  },
  // `isTransaction` has accepted the transaction, so postgres.js opened it.
  bind: (context) => transactionSql((context.transaction.client ?? {}) as Sql, levelOf(context)),
};

/** Adapts a query so that it can be sent in the event's transaction, or on a pool or reserved connection. */
const toQuery = (query: PendingQuery): TextQuery<Sql, unknown> => ({
  sql: textOf(query),
  inside(sql) {
    const level: SqlLevel | undefined = Reflect.get(sql, LEVEL);
    return level?.send(query) ?? execute(query, handlerOf(sql));
  },
});

const nestIn =
  (context: () => Context<TransactionSql>): SqlLevel['nest'] =>
  async (modes, run) =>
    nest(context(), modes, (nested) => run(levelOf(nested)));

const levelOf = (context: Context<TransactionSql>): SqlLevel => ({
  send: (query) => sendBound(context, toQuery(query)),
  nest: nestIn(() => resolveBound(context)),
});

/** Returns a stand-in for a reserved connection, on which `BEGIN` starts a nested transaction. */
function reserve(pool: Sql, context: Context<TransactionSql>): Sql {
  const resultOf = (command: string): unknown => Object.assign([], { command, count: null });
  const shared = redirectSql(pool, (query) => sendOnPool(pool, query, handlerOf(pool)));
  const session = createSession<Sql, unknown>(context, resultOf, shared);
  let real: ReturnType<Sql['reserve']> | undefined;
  const connect = (): Promise<Sql> => (real ??= pool.reserve());
  const sql = redirectSql(pool, (pending) => {
    const query = toQuery(pending);
    void settle(pool, pending, () => session.send(query, () => connect().then(query.inside)));
  });
  // Ignore a connection failure here: the query that needed the connection has already reported it.
  const release = (): void =>
    void session.release().then(() =>
      real?.then(
        (reserved) => reserved.release(),
        () => {},
      ),
    );
  return Object.assign(sql, { release, [Symbol.dispose]: release, [Symbol.asyncDispose]: async () => release() });
}
