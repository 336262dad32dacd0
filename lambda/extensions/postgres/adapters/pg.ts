import { AsyncResource } from 'node:async_hooks';
import { memberAt } from '../../../core/unknown-value.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlRow } from '../transaction/database.ts';
import { requireCommitted } from '../transaction/errors.ts';
import { joinScope } from '../transaction/scope.ts';
import type { Track } from '../transaction/statement-tracker.ts';
import { requireClient } from './require-client.ts';
import { watchPool } from './watch-pool.ts';

/** The part of `pg`'s `PoolClient` that Oncehook uses. */
export interface PgClient {
  query(text: string, values?: unknown[]): Promise<{ readonly rows: readonly SqlRow[] }>;
  release(destroy?: boolean): void;
}

/** The part of `pg`'s `Pool` that Oncehook uses. */
export interface PgPool<Client> {
  readonly totalCount: number;
  connect(): Promise<Client>;
  // Mirrors pg's second overload, so that TypeScript infers the client type from the first.
  connect(callback: never): void;
}

/**
 * Adapts a node-postgres pool. `work.tx` is a `PoolClient`; do not commit, roll back or release it.
 *
 * @example fromPg(new Pool({ connectionString, max: 1 }))
 */
export function fromPg<Client extends PgClient>(pool: PgPool<Client>): Database<Client> {
  if (unwrap(pool) !== pool) return fromPg(unwrap(pool));
  requireClient(pool, 'totalCount', 'fromPg takes a pg Pool: fromPg(new Pool({ connectionString, max: 1 }))');
  watchPool(pool);
  return {
    async transaction(run, { setup }) {
      const { trackUnlessOwn } = joinScope(pool);
      const client = await pool.connect();
      let isBroken = false;
      const query = (...args: unknown[]) => sendTracked(client, args, trackUnlessOwn);
      const tx = new Proxy(client, { get: (target, name) => (name === 'query' ? query : Reflect.get(target, name)) });
      try {
        await client.query(['begin', ...setup].join('; '));
        await run(tx, async (text, values = []) => (await client.query(text, [...values])).rows);
        requireCommitted(await client.query('commit'));
      } catch (error) {
        await client.query('rollback').catch(() => {
          isBroken = true;
        });
        throw error;
      } finally {
        client.release(isBroken);
      }
    },
  };
}

/**
 * Tracks each form of `query`: promise, callback, and cursor or stream. For a cursor or stream, only the start is
 * tracked.
 */
function sendTracked(client: PgClient, args: readonly unknown[], track: Track): unknown {
  const [config] = args;
  const callback = args.at(-1);
  const sql = String(memberAt(config, 'text') ?? config);
  const send = (given: readonly unknown[]): unknown => Reflect.apply(client.query, client, given);
  if (typeof memberAt(config, 'submit') === 'function') {
    void track(() => Promise.resolve(void send(args)));
    return config;
  }
  if (typeof callback !== 'function') return track(() => Promise.resolve(send(args)), sql);
  const done = Promise.withResolvers<void>();
  // pg runs callbacks in the async context that opened the socket. Rebind this one, or its queries would be mistaken
  // for Oncehook's own.
  const onResult = AsyncResource.bind((error: unknown, ...results: unknown[]): void => {
    if (error) done.reject(error);
    else done.resolve();
    callback(error, ...results);
  });
  const sendWithCallback = (): Promise<void> => {
    send(args.with(-1, onResult));
    return done.promise;
  };
  // The callback receives the error.
  return void track(sendWithCallback, sql).catch(() => {});
}
