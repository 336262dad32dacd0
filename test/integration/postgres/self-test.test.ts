import { Client } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { openDeployment } from '../../../cli/aws/deployment.ts';
import { schemaSql } from '../../../lambda/extensions/postgres/transaction/schema.ts';
import { deepDoctor, placeOf, startWithEntry } from '../../support/deep-doctor.ts';
import { PASSWORD, startServers, urlOf } from '../../support/postgres/servers.ts';
import { setup as buildRuntime } from '../../support/runtime-setup.ts';

it('doctor --deep names each database problem in turn, and then passes without leaving a row or a message', async () => {
  const servers = await startServers();
  onTestFinished(servers.close);
  const admin = new Client(urlOf(servers.port));
  await admin.connect();
  onTestFinished(() => admin.end());
  buildRuntime();
  const { aws, stop } = await startWithEntry(
    () => `
import { defineSources, github } from 'oncehook';
import { fromPg, postgres } from 'oncehook/postgres';
import { Pool } from 'pg';
const db = postgres(() => fromPg(new Pool({ connectionString: '${urlOf(servers.port, 'limited')}', max: 1 })));
const on = { push: db.handler(async () => {}), '*': db.handler(async () => {}) };
export const sources = defineSources({ github: { provider: github(), on } });`,
  );
  onTestFinished(stop);
  const after = async (statement: string) => {
    await admin.query(statement);
    // Restart the work function, because after a database failure an instance briefly stops trying to connect.
    await aws.killInstances('work');
    return deepDoctor(aws);
  };

  for (const [statement, cause] of [
    ["create role limited login password 'rotated'", 'PostgreSQL rejected the credentials'],
    [`alter role limited password '${PASSWORD}'`, "Oncehook's tables are missing"],
    [
      `${schemaSql()} grant usage on schema oncehook to limited; grant select, insert, update on all tables in schema oncehook to limited`,
      'The database user lacks permissions',
    ],
    [
      'grant delete on all tables in schema oncehook to limited; alter role limited set default_transaction_read_only = on',
      'The database is read-only',
    ],
  ] as const) {
    const result = await after(statement);
    expect(result).toMatchObject({ code: 1, fail: [expect.stringContaining(`work function: ${cause}`)] });
    expect(JSON.stringify(result)).not.toContain(PASSWORD);
  }

  expect(await after('alter role limited reset all')).toMatchObject({
    fail: [],
    warn: [expect.stringMatching(/schema "oncehook" is writable, 19\d free connections, the server sees no TLS/)],
    ok: expect.arrayContaining([expect.stringContaining('withheld from the outbox queue')]),
  });
  const { rows } = await admin.query(
    'select key from oncehook.oncehook_events union select key from oncehook.oncehook_sequences',
  );
  const outboxQueue = await (await openDeployment(placeOf(aws))).queue('outbox');
  expect([rows, await outboxQueue.depth()]).toEqual([[], 0]);
});
