// biome-ignore-all lint/correctness/noUndeclaredDependencies: vitest is the root's, and pg must be the adapter's copy
/** Transactions on `$replica()`. The replica is a second, read-only pool, so it sees only committed writes. */
import { readReplicas } from '@prisma/extension-read-replicas';
import { Pool } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as current from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { aForwardedRequest, SECRET, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../../support/postgres/fixture.ts';
import { urlOf } from '../../../support/postgres/servers.ts';
import { createProtocol } from '../../../support/protocol.ts';
import { previousPostgres } from '../../../support/releases/previous-release.ts';
import { PRISMA } from './client.ts';
import type { PrismaClient } from './generated/client.ts';

const servers = useServers();
const ids = async () => (await runSql(servers(), 'select id from accounts order by id')).map(({ id }) => id);

function aClient(user: 'app' | 'reader'): PrismaClient {
  const pool = new Pool({ connectionString: urlOf(servers().port, user) });
  onTestFinished(() => pool.end());
  return PRISMA.open(pool);
}

const isolationLevel = 'RepeatableRead';

/** Programs that count the accounts. */
const COUNTS: Readonly<Record<string, (replica: PrismaClient, release: typeof current) => Promise<unknown>>> = {
  'with an isolation level': (replica) => replica.$transaction((tx) => tx.account.count(), { isolationLevel }),
  'without options': (replica) => replica.$transaction((tx) => tx.account.count()),
  'of an array': (replica) => replica.$transaction([replica.account.count()], { isolationLevel }),
  'in outsideTransaction': (replica, { outsideTransaction }) =>
    outsideTransaction(() => replica.$transaction((tx) => tx.account.count(), { isolationLevel })),
};

describe.each<[string, typeof current]>([
  ['the previous release', previousPostgres],
  ['this release', current],
])('with %s', (_name, release) => {
  /** The body writes an account, and then one that is named after the replica's count. */
  async function start(count: (typeof COUNTS)[string]) {
    await resetDatabase(servers());
    const prisma = release.ambient(aClient('app').$extends(readReplicas({ replicas: [aClient('reader')] })));
    async function body(): Promise<void> {
      await prisma.account.create({ data: { id: 'a' } });
      await prisma.account.create({ data: { id: `counted ${await count(Object(prisma.$replica()), release)}` } });
    }
    return { body, db: release.postgres(() => release.fromPrisma(prisma)) };
  }

  it.each(Object.entries(COUNTS))("a route's transaction on $replica() %s runs on the replica", async (_how, count) => {
    const { body, db } = await start(count);

    const response = await db.route(() => body().then(() => new Response()), { secret: SECRET })(aForwardedRequest());

    expect([summaryOf(response), response.headers.get('oncehook-warnings'), await ids()]).toEqual([
      '200 applied',
      null,
      ['a', 'counted 0'],
    ]);
  });
});

it.each(Object.entries(COUNTS))(
  "a SQL handler's transaction on tx.$replica() %s runs on the replica",
  async (_how, count) => {
    await resetDatabase(servers());
    const prisma = current.ambient(aClient('app').$extends(readReplicas({ replicas: [aClient('reader')] })));
    const handle = current
      .postgres(() => current.fromPrisma(prisma))
      .handler(async (_event, { tx }) => {
        await prisma.account.create({ data: { id: 'a' } });
        await prisma.account.create({ data: { id: `counted ${await count(Object(tx).$replica(), current)}` } });
      });

    const outcome = await createProtocol(await createMemoryStage()).process(anEvent(), handle);

    expect([outcome, await ids()]).toEqual([{ kind: 'processed', attempt: 1 }, ['a', 'counted 0']]);
  },
);

it("a transaction on a $replica() that is the primary's own client joins the event's transaction", async () => {
  await resetDatabase(servers());
  const primary = aClient('app');
  const prisma = current.ambient(primary.$extends(readReplicas({ replicas: [primary] })));
  const replica: PrismaClient = Object(prisma.$replica());
  const handler = async (): Promise<Response> => {
    await replica.$transaction((tx) => tx.account.create({ data: { id: 'a' } }));
    return new Response(null, { status: 500 });
  };

  const response = await current.postgres(() => current.fromPrisma(prisma)).route(handler, { secret: SECRET })(
    aForwardedRequest(),
  );

  expect([summaryOf(response), await ids()]).toEqual(['500 rolled-back', []]);
});
