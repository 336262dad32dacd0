import { fieldsOf, isObject, memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import { MAX_CONNECT_MS } from '../transaction/availability.ts';
import { currentOutside, handlerScope, ownScope, runAs, type Scope } from '../transaction/scope.ts';
import { intercept, isFirstWatch } from './intercept.ts';
import { connectOutside, type PooledClient, sendOutside } from './outside-query.ts';
import { extendBegin } from './setup-with-begin.ts';

interface Emitter {
  prependListener(event: string, listener: (value: Emitter) => void): unknown;
  listeners(event: string): readonly unknown[];
}

const isEmitter = (value: unknown): value is Emitter =>
  typeof value === 'object' && value !== null && 'prependListener' in value && 'listeners' in value;

/**
 * Adds a listener unless it is already there. It avoids `on`, because a Neon pool stops sending the application's
 * queries over HTTP once `on` adds an `acquire` listener.
 */
function listenOnce(emitter: Emitter, event: string, listener: (value: Emitter) => void): void {
  if (!emitter.listeners(event).includes(listener)) emitter.prependListener(event, listener);
}

const ignore = (): void => {};
const ignoreErrors = (emitter: Emitter): void => listenOnce(emitter, 'error', ignore);

/**
 * Keeps a lost connection from ending the process. `pg` emits `error` on the pool for an idle client and on the client
 * while it is checked out, and Node throws an unhandled `error` event. The affected query still rejects.
 */
function handlePoolErrors(pool: unknown): void {
  if (!isEmitter(pool)) return;
  ignoreErrors(pool);
  listenOnce(pool, 'acquire', ignoreErrors);
}

/**
 * @throws UserError if a pool's connection string is JSON. `pg` would read it as a URL for the host "base", and
 * postgres.js 4 as a list of hosts, one of which contains the password.
 */
export function requireUrl(options: unknown): void {
  const hasQuotedHost = String(memberAt(options, 'host')).includes('"');
  if (!hasQuotedHost && !/^\s*\{/.test(String(memberAt(options, 'connectionString')))) return;
  throw new UserError(
    'The connection string is JSON, not a URL. Parse an RDS secret, and pass its host, port, dbname, username and password to the pool.',
  );
}

const isPool = (value: unknown): value is { connect(): Promise<PooledClient> } =>
  isObject(value) && 'totalCount' in value;

/**
 * Lets a transaction close its own connection, whichever library took it from the pool, and detects handlers that use
 * the pool directly. The application's other calls are unchanged.
 *
 * @returns whether `pool` is a `pg` pool.
 */
export function watchPool(pool: unknown): boolean {
  handlePoolErrors(pool);
  if (!isPool(pool)) return false;
  if (unwrap(pool) !== pool) return watchPool(unwrap(pool));
  requireUrl(memberAt(pool, 'options'));
  if (!isFirstWatch(pool)) return true;
  intercept(pool, 'connect', (connect, [callback]) => {
    const outside = handlerScope()?.phase === 'handler' ? currentOutside() : undefined;
    if (outside !== undefined) {
      const connecting = connectOutside(
        outside,
        runAs({}, () => pool.connect()),
      );
      if (typeof callback !== 'function') return connecting;
      return void connecting.then(
        (client) => callback(undefined, client, client.release),
        (error) => callback(error, undefined, ignore),
      );
    }
    const isSingle = memberAt(pool, 'options', 'max') === 1;
    if (typeof callback === 'function') return sendOutside(pool, isSingle, connect, (error) => callback(error));
    const scope = ownScope();
    return scope?.phase === 'begin'
      ? acquire(scope, withConnectTimeout(pool, connect))
      : sendOutside(pool, isSingle, connect);
  });
  return true;
}

/** Connects with a timeout. Otherwise a handshake with an unresponsive host would occupy its pool slot forever. */
function withConnectTimeout(pool: object, connect: () => unknown): unknown {
  const options: { max?: number; connectionTimeoutMillis?: number | undefined } = fieldsOf(memberAt(pool, 'options'));
  const configured = options.connectionTimeoutMillis;
  if (memberAt(pool, 'totalCount') !== options.max) options.connectionTimeoutMillis ||= MAX_CONNECT_MS;
  try {
    return connect();
  } finally {
    options.connectionTimeoutMillis = configured;
  }
}

/**
 * Lets the transaction destroy its connection. Drizzle never releases a client whose `BEGIN` failed, and no library
 * releases one that has stopped responding.
 */
async function acquire(scope: Scope, connecting: unknown): Promise<unknown> {
  // pg adds `release` to each client that it checks out.
  const client = (await connecting) as { release(destroy?: unknown): void };
  const original = client.release;
  const restoreQuery = extendBegin(client, scope);
  let isReleased = false;
  client.release = (destroy) => {
    if (isReleased) return;
    isReleased = true;
    restoreQuery();
    client.release = original;
    original.call(client, destroy);
  };
  scope.disconnect = () => {
    if (isReleased) return;
    isReleased = true;
    original.call(client, true);
  };
  return client;
}
