/**
 * Runs both samples of each pattern in the route checklist. The first must fail as the page describes, and the fixed
 * one must work.
 */
import { AsyncResource } from 'node:async_hooks';
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { defineSources, forward, stripe } from '../../../../lambda/oncehook.ts';
import { afterCommit, outsideTransaction } from '../../../../lambda/postgres.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { textOf } from '../../../support/docs/pages.ts';
import { runSample } from '../../../support/docs/run-sample.ts';
import { anApplication } from '../../../support/postgres/ambient/application.ts';
import { PG } from '../../../support/postgres/ambient/clients.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { createGate } from '../../../support/postgres/fixture.ts';
import { urlOf } from '../../../support/postgres/servers.ts';
import { startRoute } from '../../../support/route-server.ts';

const servers = useServers();

const SECTIONS = textOf('docs/guides/route-checklist.md')
  .split(/^## /m)
  .slice(1)
  .map((text) => ({ title: text.split('\n')[0] ?? '', diffs: text.match(/(?<=```diff\n).+?(?=```)/gs) ?? [] }));

/** The code before and after a diff is applied. */
const sidesOf = (diff: string): readonly string[] =>
  [/^\+.*\n/gm, /^-.*\n/gm].map((otherSide) => diff.replaceAll(otherSide, '').replaceAll(/^[-+]/gm, ' '));

type Handle = (event: { id: string }) => Promise<void>;

async function start(sample: string) {
  const app = await anApplication(servers(), PG);
  return {
    ...app,
    load(services: object = {}): Handle {
      const names = { pool: app.client, afterCommit, outsideTransaction, logger: { error() {} }, ...services };
      return runSample(`${sample}; export default typeof rule === 'object' ? rule : handle`, names).default;
    },
    /** Delivers an event until it is applied, at most three times. */
    async retry(handle: Handle, id = 'evt_1'): Promise<void> {
      for (let n = 0; n < 3; n += 1)
        if ((await app.deliver(() => handle({ id }), { key: id })) === '200 applied') return;
    },
    value: async (sql: string): Promise<unknown> => Object.values((await app.pool.query(sql)).rows[0])[0],
  };
}

function failsOnce<T>(value?: T): () => Promise<T | undefined> {
  let calls = 0;
  return async () => (++calls === 1 ? Promise.reject(new Error('API error')) : value);
}

/** Creates a job queue that, like most, starts the next job in the async context of the one that has just finished. */
function createQueue(): (job: () => Promise<unknown>) => Promise<unknown> {
  const waiting: (() => void)[] = [];
  return (job) =>
    new Promise((resolve) => {
      const run = () =>
        resolve(
          job().finally(() => {
            waiting.shift();
            waiting[0]?.();
          }),
        );
      if (waiting.push(run) === 1) run();
    });
}

type Scenario = (app: Awaited<ReturnType<typeof start>>) => Promise<unknown>;

const withPlan: Scenario = async ({ pool, load, retry, value }) => {
  await pool.query("insert into accounts values ('a')");
  await retry(load({ fetchPlan: failsOnce('pro') }));
  return value("select balance || ' ' || coalesce(plan, 'none') from accounts");
};

/** By section: the result without the fix, the result with it, and the scenario. */
const PATTERNS: Readonly<Record<string, readonly [unknown, unknown, Scenario]>> = {
  'A duplicate check outside PostgreSQL': [
    [0, 'done'],
    [10, 'done'],
    async ({ pool, load, retry, value }) => {
      await pool.query("insert into accounts values ('a')");
      const redis = new Map();
      await retry(load({ redis, sendEmail: failsOnce() }));
      return [await value('select balance from accounts'), redis.get('evt_1')];
    },
  ],
  'A mutex or a Redis lock': [
    10,
    20,
    async ({ pool, load, deliver, value }) => {
      await pool.query("insert into accounts values ('a')");
      let last: Promise<unknown> = Promise.resolve();
      const handle = load({ mutex: { runExclusive: (run: () => unknown) => (last = last.then(run)) } });
      const gate = createGate();
      const first = deliver(() => handle({ id: '1' }).then(gate.pass), { key: '1' });
      await gate.reached;
      const second = deliver(() => handle({ id: '2' }), { key: '2' });
      await expect.poll(() => value('select count(*)::int from pg_locks where not granted')).toBe(1);
      gate.open();
      await Promise.all([first, second]);
      return value('select balance from accounts');
    },
  ],
  'A shared queue or limiter': [
    [],
    ['succeeds'],
    async ({ load, deliver, ids }) => {
      const add = createQueue();
      const handle = load({ queue: { add }, AsyncResource });
      const gate = createGate();
      const failing = deliver(() => add(gate.pass).then(() => handle({ id: 'fails' })), { key: '1', status: 500 });
      await gate.reached;
      await deliver(() => Promise.all([handle({ id: 'succeeds' }), gate.open()]), { key: '2' });
      await failing;
      return ids();
    },
  ],
  'A rotated token': [
    [0, []],
    [2, ['evt_1']],
    async ({ pool, load, retry, value, records }) => {
      await pool.query('create table sessions as select 0 as token');
      let valid = 0;
      const refreshToken = async (token: number) => (token === valid ? ++valid : Promise.reject(new Error('spent')));
      await retry(load({ refreshToken, sendEmail: failsOnce() }));
      return [await value('select token from sessions'), await records()];
    },
  ],
  'A catch block that responds with 200': ['10 none', '10 pro', withPlan],
  'A second pool or client': [
    2,
    1,
    async ({ pool, load, retry, value }) => {
      await pool.query('create table audit ()');
      class ClosingPool extends Pool {
        constructor(config: object) {
          super(config);
          onTestFinished(() => this.end());
        }
      }
      await retry(
        load({ Pool: ClosingPool, config: { connectionString: urlOf(servers().port) }, sendEmail: failsOnce() }),
      );
      return value('select count(*)::int from audit');
    },
  ],
  'A job that starts before the commit': [
    ['missing'],
    ['found'],
    async ({ pool, load, retry, ids }) => {
      await pool.query('create table jobs (account text)');
      const results: string[] = [];
      const work = async ({ account }: { account: string }) =>
        results.push((await ids()).includes(account) ? 'found' : 'missing');
      await retry(load({ jobs: { add: work } }));
      for (const job of (await pool.query('table jobs')).rows) await work(job);
      return results;
    },
  ],
  "An event that needs an earlier event's row": [
    null,
    'paid',
    async ({ db, client, load, value }) => {
      const email = createGate();
      const route = db.route(
        async (request) => {
          if ((await request.text()).includes('created')) await PG.create(client, 'a').then(email.pass);
          else await client.query("update accounts set plan = 'paid'");
          return new Response();
        },
        { secret: 'app' },
      );
      const { url, close } = await startRoute(async (outgoing, _count, request) => {
        const { status } = await route(new Request('http://127.0.0.1/', { method: 'POST', ...request }));
        outgoing.writeHead(status).end();
      });
      onTestFinished(close);
      const sources = defineSources({ shop: { provider: stripe(), on: { '*': Object(load({ forward, url })) } } });
      await using receiver = await testReceiver({ sources });
      const send = (type: string) =>
        receiver.send('shop', { id: type, type, data: { object: { customer: 'a' } } }).then(() => receiver.advance(0));

      const first = send('created');
      await email.reached;
      await send('paid');
      email.open();
      await first;
      await receiver.drain();
      return value('select plan from accounts');
    },
  ],
  'A response before the work is done': ['10 none', '10 pro', withPlan],
};

it('each section of the checklist has one diff and a test scenario', () => {
  expect(SECTIONS.map(({ title, diffs }) => [title, diffs.length])).toEqual(
    Object.keys(PATTERNS).map((title) => [title, 1]),
  );
});

it.each(
  SECTIONS.flatMap(({ title }) => [
    [title, 'fails without the fix', 0] as const,
    [title, 'works with the fix', 1] as const,
  ]),
)('the sample in the checklist section "%s" %s', async (title, _ending, index) => {
  const sample = sidesOf(SECTIONS.find((section) => section.title === title)?.diffs[0] ?? '')[index] ?? '';
  const pattern = PATTERNS[title];

  expect(await pattern?.[2](await start(sample))).toEqual(pattern?.[index]);
});
