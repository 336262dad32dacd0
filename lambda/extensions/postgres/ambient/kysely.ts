import { type Context, dispatch, type Library, sendBound, storage } from './context.ts';
import { createSession } from './session.ts';

interface CompiledQuery {
  readonly sql: string;
}

interface Connection {
  executeQuery(query: CompiledQuery): Promise<unknown>;
  streamQuery(query: CompiledQuery): AsyncIterable<unknown>;
}

type Consumer = (connection: Connection) => Promise<unknown>;
type Provide = (consumer: Consumer, options?: unknown) => Promise<unknown>;

interface Executor extends Pick<Connection, 'executeQuery'> {
  readonly provideConnection: Provide;
  withConnectionProvider(provider: { readonly provideConnection: Provide }): Executor;
  withoutPlugins(): Executor;
}

interface Kysely {
  getExecutor(): Executor;
  withoutPlugins(): Kysely;
}

/** Ambient support for a Kysely instance. */
export const KYSELY: Library<Kysely, Kysely> = {
  name: 'Kysely',
  isClient: (client) => 'getExecutor' in client,
  isTransaction: (tx) => 'getExecutor' in tx,
  wrap: (db, current) =>
    redirect(db, (consumer, options) =>
      dispatch(
        current(),
        (at) => checkOut(db, at, consumer),
        () => db.getExecutor().provideConnection(consumer, options),
      ),
    ),
  bind: (context) =>
    redirect(context.transaction.tx, (consumer) =>
      consumer(connectionOf((query) => sendBound(context, toQuery(query)))),
    ),
};

/** Adapts a compiled query. It is sent without plugins, because the caller's executor has already applied them. */
const toQuery = (query: CompiledQuery) => ({
  sql: query.sql,
  inside: (tx: Kysely) => tx.getExecutor().withoutPlugins().executeQuery(query),
});

/**
 * Creates a connection whose streams return all rows in one chunk, because an open cursor would block the queries that
 * its reader sends.
 */
const connectionOf = (executeQuery: Connection['executeQuery']): Connection => ({
  executeQuery,
  async *streamQuery(query) {
    yield await executeQuery(query);
  },
});

async function checkOut(db: Kysely, context: Context<Kysely>, consumer: Consumer): Promise<unknown> {
  const session = createSession<Kysely, unknown>(context, (command) => ({ rows: [{ command }] }), db);
  const released = Promise.withResolvers<void>();
  let real: Promise<Connection> | undefined;
  const connect = (): Promise<Connection> =>
    (real ??= new Promise((resolve, reject) => {
      const hold: Consumer = (connection) => {
        resolve(connection);
        return released.promise;
      };
      db.getExecutor().provideConnection(hold).catch(reject);
    }));
  const connection = connectionOf((query) =>
    session.send(toQuery(query), async () => (await connect()).executeQuery(query)),
  );
  try {
    return await storage().run(session.context, consumer, connection);
  } finally {
    await session.release();
    released.resolve();
  }
}

/**
 * Copies `db` with another source of connections. Its driver and dialect are private, so only Kysely can make the copy:
 * `withoutPlugins` builds one around the executor that the current executor returns.
 */
function redirect(db: Kysely, provideConnection: Provide): Kysely {
  const executor = db.getExecutor().withConnectionProvider({ provideConnection });
  const scratch = db.withoutPlugins();
  scratch.getExecutor().withoutPlugins = () => executor;
  return Object.assign(Object.setPrototypeOf(scratch.withoutPlugins(), Object.getPrototypeOf(db)), db);
}
