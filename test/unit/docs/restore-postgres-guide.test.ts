/** Follows "Restore PostgreSQL", with the tables and the ledger of `stripe-postgres`. */
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/pglite';
import { migrate } from 'drizzle-orm/pglite/migrator';
import { afterAll, expect, it } from 'vitest';
import { fromDrizzle, postgres } from '../../../lambda/postgres.ts';
import { sampleWith } from '../../postgres/support/guide.ts';
import { copyTemplate } from '../../support/payments/template.ts';
import { startPglite } from '../../support/pglite.ts';
import { aCheckout, HANDLERS, OWED, sendReceipt, sessionOf } from './a-credit-shop.ts';
import { sectionOf } from './pages.ts';

const QUERY = sampleWith('select key');
const [CLEAR = '', REPLAY = ''] = sampleWith('inbox clear outbox:').split('\n');

const pglite = await startPglite();
afterAll(() => pglite.close());

/** Copies every table, and returns the function that restores the copies. */
async function backUp(): Promise<() => Promise<unknown>> {
  const { rows } = await pglite.query<{ name: string }>(
    "select schemaname || '.' || tablename as name from pg_tables where schemaname in ('public', 'oncehook')",
  );
  const forEachTable = (statement: (name: string) => string) =>
    pglite.exec(rows.map(({ name }) => statement(name)).join(';'));
  await pglite.exec('create schema backup; set session_replication_role = replica');
  await forEachTable((name) => `create table backup."${name}" as table ${name}`);
  return () =>
    forEachTable((name) => `delete from ${name}; insert into ${name} overriding system value table backup."${name}"`);
}

async function aSqlShop(kind: (typeof HANDLERS)[number]) {
  const project = copyTemplate('stripe-postgres');
  const orm = drizzle(pglite);
  await pglite.exec('drop schema if exists public, oncehook, drizzle, backup cascade; create schema public');
  await migrate(orm, { migrationsFolder: `${project}/drizzle` });
  const { accounts, receipts } = await import(`${project}/lambda/schema.ts`);
  const { onSession } = await import(`${project}/lambda/handlers.ts`);
  const db = postgres(async () => fromDrizzle(orm));
  const adds = db.handler(async (event, work) => {
    const { id, client_reference_id: accountId } = sessionOf(event);
    await work.alsoOnce(`checkout:${id}`);
    await work.tx
      .insert(accounts)
      .values({ accountId, credits: 500 })
      .onConflictDoUpdate({ target: accounts.accountId, set: { credits: sql`${accounts.credits} + 500` } });
    await sendReceipt(event, work);
  });
  const m = await aCheckout(
    db.consumer(async ({ payload }, { tx }) => void (await tx.insert(receipts).values(Object(payload)))),
  );
  const handler = kind === 'a ledger' ? db.handler(onSession) : adds;
  return {
    ...m,
    db,
    handler,
    /** The steps for one event. `at` is the restore time on the receiver's manual clock and on the database's real one. */
    async recover(id: string, at: { inbox: number; database: number }): Promise<void> {
      const records = await recordsOf(`stripe#${id}`);
      const own = records.find(({ key }) => key === `stripe#${id}`);
      const shown = (await m.follow(`inbox show stripe ${id}`)).join('\n');
      const isReplayed =
        shown.includes('was processed') && Date.parse(/^ +processed +(\S+)/m.exec(shown)?.[1] ?? '') > at.inbox;
      if (own === undefined || (isReplayed && own.processed_at.getTime() <= at.database)) {
        await m.follow(CLEAR.replace('evt_1PqZ', id));
        const { notes } = await m.attempt(REPLAY.replace('evt_1PqZ', id));
        if (notes.includes('payload was erased'))
          await m.follow(`inbox clear stripe ${id} --reason restore`).then(() => m.buy(id));
        await m.settle();
      } else if (records.length === 1) await m.sendMessageAgain(id).then(m.settle);
    },
  };
}

const recordsOf = async (key: string) =>
  (await pglite.query<{ key: string; processed_at: Date }>(QUERY.replaceAll('stripe#evt_1PqZ', key))).rows;

const ACCOUNTS =
  'select credits, (select count(*) from receipts r where r.account_id = a.account_id) as receipts from accounts a';

it.each(HANDLERS)('restores lost purchases, a lost replay and a lost receipt once, with %s', async (kind) => {
  const m = await aSqlShop(kind);
  const buyers = ['earlier', 'erased', 'later', 'replayed', 'unmailed'];
  m.deployHandler(
    'idle',
    m.db.handler(async (_event, { tx }) => void (await tx.execute(sql`select 1`))),
  );
  await m.buy('replayed').then(m.settle);
  m.deployHandler('good', m.handler);
  await m.buy('earlier').then(m.settle);
  await m.buy('unmailed');
  const restore = await backUp();
  const at = { inbox: m.clock.now(), database: Date.now() };
  await m.follow('events replay stripe replayed --reason idle');
  await m.buy('later', 'erased').then(m.settle);
  await m.follow('events erase stripe erased --reason request');
  m.runOnly(buyers);
  await restore();
  await m.buy('later-twin');

  for (const id of [...buyers, ...buyers]) await m.recover(id, at);
  expect((await pglite.query(ACCOUNTS)).rows).toEqual(buyers.map(() => OWED));
  m.runOnly();
  await m.buy(...buyers.map((buyer) => `${buyer}-twin`)).then(m.settle);

  expect((await pglite.query(ACCOUNTS)).rows).toEqual(buyers.map(() => OWED));
  expect([m.parked(), m.inQueue('outbox'), m.inQueue('outboxDlq')]).toEqual([[], [], []]);
});

it('repeats a lost repair once', async () => {
  const m = await aSqlShop('a handler that adds');
  const repair = m.db.handler(
    async (_event, { tx }) => void (await tx.execute(sql`update accounts set credits = credits - 4500`)),
  );
  m.deployHandler('good', m.handler, repair);
  await m.buy('ann').then(m.settle);
  await pglite.exec('update accounts set credits = 5000');
  const restore = await backUp();
  await m.follow('events repair tenfold ann').then(m.settle);
  await restore();
  const [clear = ''] =
    /inbox clear repair:[^`]+/.exec(sectionOf('docs/operations/data.md', 'Restore PostgreSQL')) ?? [];

  for (let round = 0; round < 2; round += 1) {
    if ((await recordsOf('repair:tenfold:stripe#ann')).length === 0)
      await m.follow(clear.replace('NAME', 'tenfold').replace('evt_1PqZ', 'ann'));
    await m.follow('events repair tenfold ann').then(m.settle);
  }
  await m.buy('ann-twin').then(m.settle);

  expect((await pglite.query(ACCOUNTS)).rows).toEqual([OWED]);
});
