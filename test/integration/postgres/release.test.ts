import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { fromPg, postgres } from '../../../lambda/postgres.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';

const servers = useServers();

/** Release v1 commits an event to PostgreSQL but cannot mark it. The result lets release v2 do that an hour later. */
async function anUnmarkedEvent() {
  await resetDatabase(servers());
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  const paid = postgres(() => fromPg(pool)).handler({
    prepare: (_event, work) => work.step('quota', async () => 7),
    async apply(_event, work) {
      await work.tx.query('insert into accounts (id) values (gen_random_uuid())');
      work.emit('receipt', { amount: 10 });
    },
  });
  const h = await createTestSystem({
    effects: true,
    sources: defineSources({ shop: { provider: hmac(SHOP), on: { paid } } }),
  });
  h.setRelease('v1');
  let committedAt: number | undefined;
  h.stage.intercept(({ name }) => {
    if (name !== 'TransactWriteItemsCommand') return undefined;
    committedAt ??= h.clock.now();
    return { before: Object.assign(new Error('denied'), { name: 'AccessDeniedException' }) };
  });
  await h.deliver('e1');
  h.stage.intercept(undefined);
  return {
    ...h,
    committedAt,
    async finish() {
      h.clock.advance(hours(1));
      h.setRelease('v2');
      await h.workAll();
      return (await h.services.inbox.read('shop#e1'))?.row.application;
    },
  };
}

it('keeps the release and time of the SQL commit when a later release marks the event', async () => {
  const { finish, committedAt } = await anUnmarkedEvent();

  expect(await finish()).toMatchObject({ release: 'v1', at: committedAt });
  expect(await runSql(servers(), 'select from accounts')).toHaveLength(1);
});

it('names no release for the SQL record of a version that stored none', async () => {
  const { finish, clock } = await anUnmarkedEvent();
  await runSql(servers(), `update oncehook.oncehook_events set output = '{"messages":[]}'`);

  expect(await finish()).toMatchObject({ release: undefined, at: clock.now() });
});

it("records a SQL handler's steps and messages as effects, and says that its writes are not recorded", async () => {
  const { finish, deliver, json, run } = await anUnmarkedEvent();
  await finish();
  await deliver('e2');
  const effects = { writes: null, steps: [{ name: 'quota', result: '7' }], messages: [{ payload: '{"amount":10}' }] };

  expect(await json('events show e1 --effects')).toMatchObject([{ effects: [{ ...effects, release: 'v1' }] }]);
  expect(await json('events show e2 --effects')).toMatchObject([{ effects: [{ ...effects, release: 'v2' }] }]);
  expect((await run('events show e2 --effects')).printed.join()).toContain('writes are not recorded');
});
