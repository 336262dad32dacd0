import { Pool } from 'pg';
import { describe, onTestFinished } from 'vitest';
import { fromPg, postgres } from '../../../lambda/postgres.ts';
import { aMailingShop, describeFailedCalls, describeKilledCall } from '../../support/failed-calls.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';

const servers = useServers();

const CREDIT = 'insert into accounts (id, balance) values ($1, 1)';

describe.each(['handler', 'consumer', 'repair'] as const)('a failed call in a SQL %s', (place) => {
  async function open() {
    await resetDatabase(servers());
    const pool = new Pool({ connectionString: urlOf(servers().port) });
    onTestFinished(() => pool.end());
    const db = postgres(() => fromPg(pool));
    return aMailingShop(place, {
      handlerOf: (code) =>
        db.handler({
          prepare: ({ id }, work) => code(work, id),
          apply: ({ id }, { tx }, result) => tx.query(CREDIT, [id]).then(() => result as never),
        }),
      consumerOf: (code, options) =>
        db.consumer(
          {
            prepare: ({ payload }, work) => code(work, Object(payload).id),
            apply: ({ payload }, { tx }, result) => tx.query(CREDIT, [Object(payload).id]).then(() => result as never),
          },
          options,
        ),
      applied: async () => (await pool.query('select id from accounts order by id')).rows.map(({ id }) => id),
    });
  }

  describeFailedCalls(open);
  if (place !== 'repair') describeKilledCall(open);
});
