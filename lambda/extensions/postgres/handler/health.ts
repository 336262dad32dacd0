import { inboxKey } from '../../../core/inbox/inbox-key.ts';
import { SELF_TEST_SOURCE } from '../../../core/self-test.ts';
import type { Store } from '../../../process/store.ts';
import type { Connection } from '../transaction/connection.ts';
import type { SqlRow } from '../transaction/database.ts';
import { toUnavailable } from '../transaction/errors.ts';
import { transact } from '../transaction/retry.ts';

/**
 * Reads whether this session uses TLS and how many connections are free. `datid` is counted because it is visible for
 * other roles' sessions too.
 */
const SERVER_STATE = `select (select ssl from pg_stat_ssl where pid = pg_backend_pid())::text as tls,
  (current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - (select count(datid) from pg_stat_activity))::text as free`;

/** Writes to each of Oncehook's tables as an event would, and rolls back. */
export const createHealthCheck =
  (connection: Connection): NonNullable<Store['checkHealth']> =>
  async ({ clock, chance }, deadline) => {
    await transact({ clock, chance, connection }, deadline, async ({ store }) => {
      const key = inboxKey(SELF_TEST_SOURCE, chance.token());
      await store.insertRecord({ key, generation: 0 }, undefined);
      await store.lockName(key, key);
      await store.advanceEpoch(key, 1);
      await store.deleteRecords([key]);
      return { end: 'rollback', value: undefined };
    });
    let state: SqlRow | undefined;
    await (await connection.open())
      .transaction(
        async (_tx, query) => {
          [state] = await query(SERVER_STATE);
        },
        { setup: [], timeoutMs: deadline - clock.now() },
      )
      .catch((error) => Promise.reject(toUnavailable(error)));
    return { schema: connection.schema, usesTls: state?.['tls'] === 'true', freeConnections: Number(state?.['free']) };
  };
