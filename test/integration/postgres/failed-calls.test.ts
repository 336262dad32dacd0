import { Pool } from 'pg';
import { describe, onTestFinished } from 'vitest';
import { fromPg, postgres } from '../../../lambda/postgres.ts';
import { aMailingShop, describeFailedCalls } from '../../support/failed-calls.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';

const servers = useServers();

const CREDIT = 'insert into accounts (id, balance) values ($1, 1)';

describe.each(['handler', 'consumer', 'repair'] as const)('a step of a SQL %s that returns a failure', (place) => {
  describeFailedCalls(async () => {
    await resetDatabase(servers());
    const pool = new Pool({ connectionString: urlOf(servers().port) });
    onTestFinished(() => pool.end());
    const db = postgres(() => fromPg(pool));
    return aMailingShop(place, {
      handlerOf: (code) =>
        db.handler({
          prepare: async ({ id }, work) => void (await code(work, id)),
          apply: async ({ id }, { tx }) => void (await tx.query(CREDIT, [id])),
        }),
      consumerOf: (code, options) =>
        db.consumer(
          {
            prepare: async ({ payload }, work) => void (await code(work, Object(payload).id)),
            apply: async ({ payload }, { tx }) => void (await tx.query(CREDIT, [Object(payload).id])),
          },
          options,
        ),
      applied: async () => (await pool.query('select id from accounts order by id')).rows.map(({ id }) => id),
    });
  });
});
