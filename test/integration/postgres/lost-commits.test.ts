/** What the sample `lost-commits.mts` lists and refuses. `failover.test.ts` follows the whole procedure. */
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { days, epochMs, toIso } from '../../../lambda/core/time.ts';
import { defineSources, forward, hmac, Permanent } from '../../../lambda/oncehook.ts';
import { ambient, fromPg, postgres } from '../../../lambda/postgres.ts';
import { aCheckout } from '../../support/docs/a-credit-shop.ts';
import { SHOP, shopPreset } from '../../support/flows/a-receiver.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { listLostCommits } from '../../support/postgres/lost-commits.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { startRoute } from '../../support/route-server.ts';
import { returnShortPages } from '../../support/short-pages.ts';

const servers = useServers();
const RECORDS = 'oncehook.oncehook_events';
const sql = (text: string) => runSql(servers(), text);
const failure = (message: string) => ({ code: 1, lost: [], stderr: expect.stringContaining(message) });

async function aSqlReceiver(ageDays = 0) {
  await resetDatabase(servers());
  const pool = ambient(new pg.Pool({ connectionString: urlOf(servers().port) }));
  const db = postgres(() => fromPg(pool));
  const route = db.route(async (_request: Request) => new Response(), { secret: 'app' });
  const wrapped = await startRoute(async (outgoing, _count, request) => {
    const { status, headers } = await route(new Request('http://127.0.0.1/', { method: 'POST', ...request }));
    outgoing.writeHead(status, Object.fromEntries(headers)).end();
  });
  const plain = await startRoute();
  onTestFinished(async () => void (await Promise.all([wrapped.close(), plain.close(), pool.end()])));

  const m = await aCheckout(db.consumer(async () => {}));
  const broken = new Set<string>();
  const paid = db.handler(async ({ id }) => {
    if (broken.has(id)) throw new Permanent('broken');
  });
  const on = {
    paid,
    mailed: db.handler(async (_event, work) => work.emit('receipt', {})),
    named: db.handler(async (_event, work) => {
      work.alsoOnce('payment', { amount: 1 });
      await work.tx.query('insert into credited default values');
    }),
    ordered: { handle: paid, order: { resource: () => 'plan', sequence: ({ id }: { id: string }) => Number(id) } },
    wrapped: forward(wrapped.url, { secret: 'app', exactlyOnce: true }),
    plain: forward(plain.url, { secret: 'app' }),
  };
  m.deploySources(
    defineSources({
      shop: { provider: shopPreset(), on, repairs: { fix: { paid } } },
      batch: { provider: hmac({ ...SHOP, batch: '$' }), on: { paid } },
      ledger: { provider: hmac(SHOP), on: { mailed: on.mailed }, findTenant: (id) => ({ id, secrets: id }) },
    }),
  );
  m.setRelease('sql');
  m.clock.set(epochMs(Date.now() - days(ageDays)));
  const start = toIso(m.clock.now());
  async function list(args: string = start, url = urlOf(servers().poolerPort, 'reader')) {
    const { lost, ...result } = await listLostCommits(m.stage, url, args);
    return { ...result, lost: lost.map(({ at: _at, type: _type, ...name }) => Object.values(name).join(' ')).sort() };
  }
  const send = (id: string, type = 'paid') => m.deliver(id, type).then(() => m.workAll());
  return { ...m, broken, start, list, send };
}

it('lists the lost commits of batches, tenants, wrapped routes, messages and repairs, and no kept one', async () => {
  const m = await aSqlReceiver();
  for (const id of ['kept', 'lost']) {
    await m.send(`${id}-wrapped`, 'wrapped');
    await m.send(`${id}-plain`, 'plain');
    await m.send(id);
    await m.send(`${id}\\#/'"\n\0é`);
    await m.sendSigned('ledger/acme', { secret: 'acme', body: JSON.stringify({ id, type: 'mailed' }) });
    await m.follow(`events repair fix shop ${id}`);
  }
  await m.deliverBatch(['kept', 'lost'].map((id) => ({ id, type: 'paid' }))).then(m.settle);
  await m.stage.put('inbox', { id: 'rate:#windows', from14: 0 });
  await sql(`delete from ${RECORDS} where key like '%lost%'`);
  const requests: object[] = [];
  m.stage.intercept(({ name, input }) => void requests.push({ name, ...input }));
  returnShortPages(m.stage.client);

  const { code, lost, stderr } = await m.list();

  expect(lost, stderr).toEqual([
    'event batch lost',
    'event ledger acme lost',
    'event shop lost',
    'event shop lost-wrapped',
    `event shop lost\\#/'"\n\0é`,
    'message outbox: ledger/acme#lost#1',
    'repair repair:fix:shop lost',
  ]);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/14 checked, 7 without.+Not checked: 2 forwarded/s)]);
  for (const request of requests) expect(request).toMatchObject({ name: 'ScanCommand', ConsistentRead: true });
});

it('lists a lost replay, and a lost event until a replay has applied it', async () => {
  const m = await aSqlReceiver();
  for (const id of ['replayed', 'recovered', 'parked', 'kept']) await m.send(id);
  for (const id of ['1', '2']) await m.send(id, 'ordered');
  await sql(`delete from ${RECORDS} where key in ('shop#recovered', 'shop#parked', 'shop#1')`);
  m.broken.add('parked').add('kept').add('never-applied');
  await m.send('never-applied');
  for (const id of ['replayed', 'recovered', 'parked', 'kept', '1'])
    await m.follow(`events replay shop ${id} --reason restore`).then(m.settle);
  await sql(`update ${RECORDS} set generation = generation - 1 where key = 'shop#replayed'`);

  expect((await m.list()).lost).toEqual(['replay shop replayed', 'superseded shop 1', 'unfinished shop parked']);
});

it.each([
  ['twin', 'replay'],
  ['replay', 'twin'],
])('a lost payment is credited once by its %s and then its %s', async (...order) => {
  const m = await aSqlReceiver();
  await sql('drop table if exists credited; create table credited (id serial)');
  await m.send('lost', 'named');
  await sql(`delete from credited; delete from ${RECORDS}`);

  for (const each of order)
    await (each === 'twin'
      ? m.send('twin', 'named')
      : m.follow('events replay shop lost --reason restore').then(m.settle));

  expect(await sql('select id from credited')).toHaveLength(1);
});

it('accepts the records that another inbox wrote', async () => {
  const [first, second] = [await aSqlReceiver(), await aSqlReceiver()];
  for (const m of [first, second]) for (const type of ['paid', 'wrapped']) await m.send(type, type);

  expect(await second.list()).toMatchObject({ code: 0, lost: [], stderr: expect.stringContaining('2 checked') });
});

it('checks more commits than one query holds', async () => {
  const m = await aSqlReceiver();
  await m.send('kept');
  const [row] = await m.stage.items('inbox');
  for (let n = 0; n < 1001; n += 1) await m.stage.put('inbox', { ...row, id: `shop#${n}` });

  expect((await m.list()).lost).toHaveLength(1001);
});

it('reports a START that is too late, or has no time zone', async () => {
  const m = await aSqlReceiver();
  await m.send('lost');
  await sql(`delete from ${RECORDS}`);
  await m.send('kept');

  expect(await m.list(toIso(m.clock.now()))).toEqual({ ...failure('1 more in the day before START'), code: 2 });
  expect(await m.list('2999-01-01T00:00Z')).toEqual(failure('no SQL or forwarded commit since START'));
  expect(await m.list('2026-10-05T02:00')).toEqual(failure('Usage'));
});

it('reads the row of an ID that two events share', async () => {
  const m = await aSqlReceiver();
  await m.send('e1');
  await m.send('e1', 'mailed');
  expect(await m.list()).toMatchObject({ code: 0 });

  await sql(`delete from ${RECORDS}`);

  expect(await m.list()).toMatchObject({ code: 2, lost: ['shared shop e1'] });
});

it('rejects a START before the dedup window, and does not count a pruned record as lost', async () => {
  const m = await aSqlReceiver(14.25);
  await m.send('pruned');
  await sql(`delete from ${RECORDS}`);
  m.clock.advance(days(0.5));
  await m.send('kept');

  expect(await m.list()).toEqual(failure('may have expired'));
  expect(await m.list(toIso(m.clock.now()))).toMatchObject({ code: 0 });
});

it("rejects a START before the 30 days of a route's records, although the inbox keeps its rows", async () => {
  const m = await aSqlReceiver();
  await m.send('kept', 'wrapped');
  for (const { expiresAt: _expiresAt, ...row } of await m.stage.items('inbox')) await m.stage.put('inbox', row);

  expect(await m.list(toIso(epochMs(Date.now() - days(30))))).toEqual(failure('may have expired'));
});

it('fails without a list if it cannot read all of the inbox', async () => {
  const m = await aSqlReceiver();
  for (const id of ['a', 'b']) await m.send(id);
  await sql(`delete from ${RECORDS}`);
  const [row = {}] = await m.stage.items('inbox');

  for (const damage of [{ v: 3 }, { processedAt: 'never' }]) {
    await m.stage.put('inbox', { ...row, ...damage });
    expect(await m.list()).toEqual(failure('not a readable inbox row'));
  }
  await m.stage.put('inbox', row);
  returnShortPages(m.stage.client);
  m.stage.intercept(({ input }) => ('ExclusiveStartKey' in input ? { before: new Error('denied') } : undefined));
  expect(await m.list()).toEqual(failure('denied'));
});

it('fails without a list if it cannot read all of the records', async () => {
  const m = await aSqlReceiver();
  await m.send('kept');
  await sql(`grant usage on schema oncehook to limited; grant select on ${RECORDS} to limited;
    alter table ${RECORDS} enable row level security`);

  expect(await m.list(m.start, urlOf(servers().port, 'limited'))).toEqual(failure('row-level security'));
  expect(await m.list(m.start, urlOf(servers().port, 'app', 'wrong'))).toEqual(failure('authentication failed'));
  expect(await m.list(`${m.start} other`)).toEqual(failure('"other.oncehook_events" does not exist'));
});
