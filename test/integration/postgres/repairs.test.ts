/** `events repair` with a SQL handler, and `events replay` of many events behind `db.route`. */
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { forward } from '../../../lambda/oncehook.ts';
import { ambient, fromPg, postgres } from '../../../lambda/postgres.ts';
import { aLedger } from '../../support/history/a-bad-release.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { startRoute } from '../../support/route-server.ts';

const servers = useServers();

async function aDatabase() {
  await resetDatabase(servers());
  await runSql(
    servers(),
    'drop table if exists credits; create table credits (id text, amount int); grant all on credits to app',
  );
  const pool = ambient(new Pool({ connectionString: urlOf(servers().port) }));
  onTestFinished(() => pool.end());
  return {
    db: postgres(() => fromPg(pool)),
    pool,
    balances: async () =>
      Object.fromEntries(
        (await runSql(servers(), 'select id, sum(amount)::int from credits group by id')).map(({ id, sum }) => [
          id,
          sum,
        ]),
      ),
  };
}

it('a SQL repair that committed before a crash is not run again, or parked by a later replay', async () => {
  const { db, balances } = await aDatabase();
  const credit = (amount: number) =>
    db.handler(async (event, work) => {
      await work.tx.query('insert into credits values ($1, $2)', [event.id, amount]);
      work.emit('receipt', { amount });
    });
  const h = await aLedger();
  h.release('bad', { on: { paid: credit(10) } });
  await h.pay('e1', 'e2');
  h.release('fixed', { on: { paid: credit(1) }, repairs: { tenfold: { paid: credit(-9) } } });
  const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });

  await h.run('events repair tenfold --release bad --yes');
  h.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { before: denied } : undefined));
  await h.workAll();
  h.stage.intercept(undefined);
  await h.run('inbox clear e2 --reason again --yes');
  h.clock.advance(hours(1));
  await h.workAll();

  expect([await balances(), h.parked()]).toEqual([{ e1: 1, e2: 1 }, []]);
  expect((await h.stage.items('outbox')).map(({ id }) => id).toSorted()).toEqual([
    'ledger#e1#1',
    'ledger#e2#1',
    'repair:tenfold:ledger#e1#1',
    'repair:tenfold:ledger#e2#1',
  ]);
});

it('a SQL repair that committed before it was stopped is found, and only then undone', async () => {
  const { db, balances } = await aDatabase();
  const credit = (amount: number) =>
    db.handler(async (event, work) => {
      await work.tx.query('insert into credits values ($1, $2)', [event.id, amount]);
      work.emit('receipt', { amount });
    });
  const h = await aLedger();
  h.release('bad', { on: { paid: credit(10) } });
  await h.pay('e1', 'e2');
  h.release('fixed', { repairs: { tenfold: { paid: credit(-90) }, undo: { paid: credit(90) } } });
  const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
  const undo = () => h.run('events repair undo --source repair:tenfold:ledger --yes');
  await h.run('events repair tenfold --release bad --yes');
  h.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { before: denied } : undefined));
  await h.work();
  h.stage.intercept(undefined);
  await h.run('events repair tenfold --stop');

  const early = await undo();
  h.clock.advance(hours(1));
  await h.workAll();
  const late = await undo();
  await h.workAll();

  expect([early.code, early.printed, late.code, late.printed]).toEqual([2, [], 0, ['ledger e1  repair queued']]);
  expect(await balances()).toEqual({ e1: 10, e2: 10 });
});

it('db.route runs once more for the events of a period, if the replay is killed at any request and repeated', async () => {
  const { db, pool, balances } = await aDatabase();
  let isBroken = false;
  const route = db.route(
    async (request: Request) => {
      const { id } = Object(await request.json());
      if (!isBroken) await pool.query('insert into credits values ($1, 1)', [id]);
      return new Response();
    },
    { secret: 'app' },
  );
  const { url, close } = await startRoute(async (outgoing, _count, request) => {
    const { status, headers } = await route(new Request('http://127.0.0.1/', { method: 'POST', ...request }));
    outgoing.writeHead(status, Object.fromEntries(headers)).end();
  });
  onTestFinished(close);

  let step = 0;
  for (let ended = 'killed'; ended === 'killed';) {
    step += 1;
    const h = await aLedger();
    h.release('v1', { on: { paid: forward(url, { secret: 'app', exactlyOnce: true }) } });
    const times: string[] = [];
    for (const name of ['before', 'lost', 'missed', 'after']) {
      isBroken = name === 'lost' || name === 'missed';
      await h.pay(`${name}-${step}`);
      await h.workAll();
      times.push(toIso(h.clock.now()));
    }
    const line = `events replay --source ledger --applied-after ${times[1]} --applied-before ${times[2]} --reason again --yes`;

    ended = await h.runKilledAt(step, line);
    if (step % 2 === 0) await h.workAll();
    await h.run(line);
    await h.workAll();
  }

  expect(step).toBeGreaterThan(8);
  expect(Object.values(await balances())).toEqual(Array(4 * step).fill(1));
});

it('a SQL handler that committed with a step of the selected release is not checked', async () => {
  const { db } = await aDatabase();
  const paid = (apply: () => Promise<void>) =>
    db.handler({ prepare: (_event, work) => work.step('grant', async () => 1000), apply });
  const h = await aLedger();
  h.release('bad', { on: { paid: paid(() => Promise.reject(new Error('down'))) } });
  await h.pay('e1');
  h.release('fixed', { on: { paid: paid(async () => {}) } });
  h.clock.advance(hours(1));
  await h.workAll();

  const { code, notes } = await h.run('events replay --source ledger --release bad --reason again --yes');

  expect([code, notes]).toEqual([2, expect.stringContaining('Not checked: ledger e1')]);
});
