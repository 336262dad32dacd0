import { expect, it } from 'vitest';
import { defineSources, type Handler, standardWebhooks } from '../../../lambda/oncehook.ts';
import * as entry from '../../../lambda/postgres.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { createGate, resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { PG } from '../../support/postgres/libraries.ts';
import { createPipeline } from '../../support/postgres/pipeline.ts';
import { urlOf } from '../../support/postgres/servers.ts';

const servers = useServers();

/** Each message fetches the plan in `prepare`, and stores it. The first fetch runs `duringFirstFetch` before it returns. */
async function aPlanCopier(duringFirstFetch: () => Promise<void>) {
  await resetDatabase(servers());
  await runSql(servers(), "insert into accounts (id) values ('ann')");
  const db = entry.postgres(() => PG.open(entry, { connectionString: urlOf(servers().port), max: 2 }));
  const api = { plan: '', fetchedAt: [] as number[] };
  const changed: Handler = async (_event, work) => work.emit('plan.changed', { account: 'ann' });
  const consumer = db.consumer({
    'plan.changed': {
      serialize: ({ payload }) => `plan:${Object(payload).account}`,
      handle: {
        async prepare() {
          const { plan } = api;
          if (api.fetchedAt.push(pipeline.now()) === 1) await duringFirstFetch();
          return plan;
        },
        apply: async (_message, work, plan: string) =>
          void (await work.tx.query('update accounts set plan = $1, balance = balance + 1', [plan])),
      },
    },
  });
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { changed } } });
  const pipeline = await createPipeline(sources, consumer, undefined, { invocationMs: 30_000 });
  return {
    api,
    /** Changes the plan, delivers its event, and resolves when the messages that are due have had an attempt. */
    async change(plan: string): Promise<void> {
      api.plan = plan;
      await pipeline.deliver('shop', `evt_${plan}`, { type: 'changed' });
      pipeline.advance(1);
      for (const job of await pipeline.poll()) await job();
    },
    async runFor(seconds: number): Promise<void> {
      for (let passed = 0; passed < seconds; passed += 5) {
        pipeline.advance(5000);
        for (const job of await pipeline.poll()) await job();
      }
    },
    /** The DynamoDB requests since the last message was claimed. */
    lastRequests(): readonly string[] {
      const names = pipeline.stage.calls.map(({ name }) => name.replace('Command', ''));
      return names.slice(names.lastIndexOf('PutItem'));
    },
    left: async () => [await pipeline.pending(), pipeline.parked().length],
    account: async () => (await runSql(servers(), 'select plan, balance from accounts'))[0],
  };
}

it('a free key adds one DynamoDB request to take it, and one to release it', async () => {
  const shop = await aPlanCopier(async () => {});

  await shop.change('basic');

  expect(shop.lastRequests()).toEqual(['PutItem', 'UpdateItem', 'UpdateItem', 'UpdateItem']);
});

it('a message waits for a slow one with its key, so the newer plan is stored last', async () => {
  const gate = createGate();
  const shop = await aPlanCopier(gate.pass);
  const slow = shop.change('basic');
  await gate.reached;

  await shop.change('pro');
  gate.open();
  await slow;
  await shop.runFor(30);

  expect([await shop.account(), await shop.left()]).toEqual([{ plan: 'pro', balance: 2 }, [0, 0]]);
});

it('a failed prepare keeps the key from the next message for a minute', async () => {
  const shop = await aPlanCopier(() => Promise.reject(new Error('504')));

  await shop.change('basic');
  await shop.change('pro');
  await shop.runFor(180);

  const [failedAt = 0, nextAt = 0] = shop.api.fetchedAt;
  expect(nextAt - failedAt).toBeGreaterThanOrEqual(60_000);
  expect([await shop.account(), await shop.left()]).toEqual([{ plan: 'pro', balance: 2 }, [0, 0]]);
});

it('a frozen holder cannot store its old plan after its lease has passed to another message', async () => {
  const gate = createGate();
  const shop = await aPlanCopier(gate.pass);
  const frozen = shop.change('basic');
  await gate.reached;
  await shop.change('pro');
  await shop.runFor(300);

  gate.open();
  await frozen;

  expect([await shop.account(), await shop.left()]).toEqual([{ plan: 'pro', balance: 2 }, [0, 0]]);
});
