import { AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { type Context, dispatch, type Library, sendAmbient, sendBound, type TextQuery } from './context.ts';
import { createSession } from './session.ts';

interface Client {
  query(...args: unknown[]): Promise<unknown>;
  release(destroy?: unknown): void;
}

interface Pool extends Pick<Client, 'query'> {
  connect(...args: unknown[]): Promise<Client>;
}

/** Ambient support for a node-postgres pool. */
export const PG: Library<Pool, Client> = {
  name: 'pg',
  isClient: (client) => 'totalCount' in client,
  isTransaction: (tx) => typeof memberAt(tx, 'query') === 'function',
  wrap: (pool, current) =>
    override(pool, {
      query(...args: unknown[]) {
        refusePrisma(args[0]);
        const context = current();
        if (context === undefined) return pool.query(...args.map(keepContext));
        refuseCursor(context, args[0]);
        return callQuery(args.map(dropCallback), (query) => sendAmbient(context, query, () => query.inside(pool)));
      },
      connect(callback?: (error: unknown, client?: Client, release?: Client['release']) => void) {
        const context = current();
        if (context === undefined) return pool.connect(keepContext(callback));
        const client = dispatch(
          context,
          async (at) => checkOut(pool, at),
          () => pool.connect(),
        );
        if (callback === undefined) return client;
        return void client.then(
          (connected) => callback(undefined, connected, connected.release),
          (error) => callback(error, undefined, () => {}),
        );
      },
    }),
  bind(context) {
    const { tx } = context.transaction;
    const query = (...args: unknown[]) =>
      isCursor(args[0]) ? tx.query(...args) : callQuery(args, (bound) => sendBound(context, bound));
    return override(tx, { query });
  },
};

/**
 * Returns a proxy of `target` in which `members` take precedence. Assignments to them stay on the proxy, because an
 * application's wrapper assigned to `target` would call itself.
 */
function override<Target extends object>(target: Target, members: object): Target {
  const ownerOf = (name: string | symbol): object => (Object.hasOwn(members, name) ? members : target);
  return new Proxy(target, {
    get: (_, name) => Reflect.get(ownerOf(name), name),
    set: (_, name, value) => Reflect.set(ownerOf(name), name, value),
  });
}

/**
 * Binds a callback to the caller's async context. pg would run it in the context that opened the socket, which can
 * belong to an event.
 */
const keepContext = (arg: unknown): unknown =>
  typeof arg === 'function' ? AsyncResource.bind((...results: unknown[]) => arg(...results)) : arg;

/**
 * Removes the `callback` property of a query object, because a pool would ignore it. pg 8.16 leaves that property on
 * the object, and a client would call it instead of resolving its promise.
 */
const dropCallback = (arg: unknown): unknown =>
  memberAt(arg, 'callback') === undefined ? arg : Object.assign(Object.create(fieldsOf(arg)), { callback: undefined });

const isCursor = (config: unknown): boolean => typeof memberAt(config, 'submit') === 'function';

/**
 * Rejects a cursor or stream. It also fails the event, because code that catches the error would commit without work
 * that succeeds on a pool.
 */
function refuseCursor({ transaction }: Context<Client>, config: unknown): void {
  if (!isCursor(config)) return;
  const error = new UserError(
    "An ambient pool cannot run cursors or streams in an event's transaction. Use a plain query, or outsideTransaction().",
  );
  transaction.savepoints.fail(error);
  throw error;
}

function checkOut(pool: Pool, context: Context<Client>): Client {
  const session = createSession<Pick<Client, 'query'>, unknown>(
    context,
    (command) => ({ command, rowCount: null, rows: [], fields: [] }),
    pool,
  );
  let real: Promise<Client> | undefined;
  const connect = (): Promise<Client> => (real ??= pool.connect());
  // Return a stand-in instead of the transaction's real client, which the caller could keep using after it has gone
  // back to the pool.
  return Object.assign(new EventEmitter(), {
    escapeIdentifier: memberAt(context.transaction.tx, 'escapeIdentifier'),
    escapeLiteral: memberAt(context.transaction.tx, 'escapeLiteral'),
    query(...args: unknown[]) {
      refusePrisma(args[0]);
      refuseCursor(context, args[0]);
      return callQuery(args, (query) => session.send(query, () => connect().then(query.inside)));
    },
    release(destroy?: unknown) {
      // Ignore a connection failure here: the query that needed the connection has already reported it.
      void session.release().then(() =>
        real?.then(
          (client) => client.release(destroy),
          () => {},
        ),
      );
    },
  });
}

/** Accepts both the promise form and the callback form of `query`. */
function callQuery(
  args: readonly unknown[],
  send: (query: TextQuery<Pick<Client, 'query'>, unknown>) => Promise<unknown>,
): Promise<unknown> {
  const [config] = args;

  const callback = args.find((arg) => typeof arg === 'function');
  const sent = send({
    sql: String(memberAt(config, 'text') ?? config),
    inside: (client) => client.query(...args.filter((arg) => typeof arg !== 'function')),
  });
  return callback === undefined
    ? sent
    : sent.then(
        (result) => callback(undefined, result),
        (error) => callback(error),
      );
}

/**
 * Rejects queries from Prisma's driver adapter, which is recognized by their exact shape. Prisma sends the queries of
 * concurrent requests from one async context, so an unrelated request would join the transaction.
 */
function refusePrisma(config: unknown): void {
  if (memberAt(config, 'rowMode') !== 'array') return;
  if (!/^(name,)?text,values,rowMode,types$/.test(Object.keys(fieldsOf(config)).join())) return;
  throw new UserError(
    'Prisma cannot use an ambient pool. Give it a plain pool, and wrap the Prisma client in ambient().',
  );
}
