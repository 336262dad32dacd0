import type { Database, SqlRow } from '../database.ts';
import { handlePoolErrors } from './pool-errors.ts';
import { requireClient } from './require-client.ts';
import { transactionEnded } from './transaction-ended.ts';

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
  requireClient(pool, 'totalCount', 'fromPg takes a pg Pool: fromPg(new Pool({ connectionString, max: 1 }))');
  handlePoolErrors(pool);
  return {
    async transaction(run, { setup }) {
      const client = await pool.connect();
      let isOpen = true;
      let isBroken = false;
      const query = (...args: Parameters<PgClient['query']>) => (isOpen ? client.query(...args) : transactionEnded());
      const tx = new Proxy(client, { get: (target, name) => (name === 'query' ? query : Reflect.get(target, name)) });
      try {
        await client.query(['begin', ...setup].join('; '));
        await run(tx, async (text, values = []) => (await query(text, [...values])).rows).finally(() => {
          isOpen = false;
        });
        await client.query('commit');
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
