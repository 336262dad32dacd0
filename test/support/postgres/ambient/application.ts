import { format } from 'node:util';
import { Pool } from 'pg';
import { onTestFinished } from 'vitest';
import { systemChance, systemClock } from '../../../../lambda/adapters/system.ts';
import type { ForwardedAttempt } from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import { createRoute, type RouteDeps } from '../../../../lambda/extensions/postgres/route/route.ts';
import { createConnection } from '../../../../lambda/extensions/postgres/transaction/connection.ts';
import * as entry from '../../../../lambda/postgres.ts';
import { resetDatabase, runSql } from '../fixture.ts';
import { type Servers, urlOf } from '../servers.ts';
import type { SharedClient } from './clients.ts';
import { aForwardedRequest, SECRET, summaryOf } from './forwarded.ts';

/** An application with an ambient client on an empty database. */
export interface Application<Client> {
  readonly pool: Pool;
  readonly unwrapped: Client;
  readonly client: Client;
  readonly db: entry.Postgres<unknown>;
  /** Dependencies for `createRoute`, which log to `logs`. */
  readonly deps: RouteDeps;
  readonly logs: readonly string[];
  /** Forwards an event to a route that runs `body` and returns `status`. Returns the response's summary. */
  deliver(body: () => unknown, request?: Partial<ForwardedAttempt> & { readonly status?: number }): Promise<string>;
  /** A header of the last response. */
  header(name: string): string | null;
  /** The warnings of the last response. */
  warnings(): readonly string[];
  /** The committed accounts. */
  ids(): Promise<unknown[]>;
  /** The keys of Oncehook's committed records. */
  records(): Promise<unknown[]>;
}

/** Creates the application for the current test. */
export async function anApplication<Client extends object, Tx>(
  servers: Servers,
  library: SharedClient<Client, Tx>,
  { port = servers.port, max = 10, isolation }: { port?: number; max?: number; isolation?: 'serializable' } = {},
): Promise<Application<Client>> {
  await resetDatabase(servers);
  const pool = new (library.Pool ?? Pool)({ connectionString: urlOf(port), max });
  // `pool.end()` waits for every connection, so a test that leaks one fails here.
  onTestFinished(() => pool.end());
  const unwrapped = library.open(pool);
  const client = entry.ambient(unwrapped);
  const connect = () => library.adapt(entry, client, pool);
  const logs: string[] = [];
  const record = (...parts: unknown[]): void => void logs.push(format(...parts));
  const deps = {
    connection: createConnection(connect, { schema: 'oncehook', isolation }),
    clock: systemClock,
    chance: systemChance,
    log: { warn: record, error: record },
  };
  const column = async (text: string) => (await runSql(servers, text)).flatMap(Object.values);
  let headers = new Headers();
  return {
    header: (name) => headers.get(name),
    warnings: () => headers.get('oncehook-warnings')?.split(',') ?? [],
    pool,
    unwrapped,
    client,
    deps,
    logs,
    db: entry.postgres(connect),
    async deliver(body, { status = 200, ...attempt } = {}) {
      const handler = async (): Promise<Response> => {
        await body();
        return new Response(null, { status });
      };
      const response = await createRoute(deps, handler, { secret: SECRET })(aForwardedRequest(attempt));
      headers = response.headers;
      return summaryOf(response);
    },
    ids: () => column('select id from accounts order by id'),
    records: () => column('select key from oncehook.oncehook_events order by key'),
  };
}

/** Waits for a query and returns its error, as a route that catches it would. */
export const caught = (query: PromiseLike<unknown>): PromiseLike<unknown> =>
  query.then(
    () => undefined,
    (error) => error,
  );
