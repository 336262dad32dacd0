/** A SQL consumer commits in PostgreSQL before its child reaches the outbox, so a crash in between must lose nothing. */
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { defineSources, type Handler, hours, standardWebhooks } from '../../../lambda/oncehook.ts';
import * as currentPostgres from '../../../lambda/postgres.ts';
import { testReceiver, testSchedules } from '../../../packages/local/testing.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { sdkError } from '../../support/protocol.ts';
import { loadBundle } from '../../support/releases/bundles.ts';
import { previousPostgres } from '../../support/releases/previous-release.ts';
import { CURRENT, type Runtime } from '../../support/releases/two-releases.ts';

const servers = useServers();

const COUNT =
  'insert into accounts (id, balance) values ($1, 1) on conflict (id) do update set balance = accounts.balance + 1';
const ONCE_EACH = [
  { id: 'mail', balance: 1 },
  { id: 'ship', balance: 1 },
];
const counts = () => runSql(servers(), 'select id, balance from accounts order by id');
const paid: Handler = async (_event, work) => work.emit('ship', {});

/** Counts each topic's commits. In the current release, `ship` also emits `mail`. */
function aConsumer({ fromPg, postgres }: typeof previousPostgres) {
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  return postgres(() => fromPg(pool)).consumer(async ({ topic }, work) => {
    await work.tx.query(COUNT, [topic]);
    if (topic === 'ship' && postgres === currentPostgres.postgres) work.emit('mail', {});
  });
}

it('each message of a chain commits once in every schedule', async () => {
  const consumer = aConsumer(currentPostgres);
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });

  const { isSample } = await testSchedules({
    receiver: () => resetDatabase(servers()).then(() => testReceiver({ sources, consumer })),
    events: [{ source: 'shop', body: { type: 'paid' } }],
    check: async ({ parked }) => expect([await counts(), parked]).toEqual([ONCE_EACH, []]),
  });

  expect(isSample).toBe(false);
});

it("the previous release, which cannot write to the outbox, does not drop a committed parent's child", async () => {
  await resetDatabase(servers());
  const m = await aMailer();
  m.release('shop', { on: { paid } });
  function deploy(runtime: Runtime, consumer: ReturnType<typeof aConsumer>, changes = {}): void {
    m.deployConsumer({
      onceConsumer: runtime.onceConsumer,
      createConsumeFunction: (config, parts) =>
        runtime.createConsumeFunction({ ...config, ...changes }, { ...parts, consumer }),
    });
  }
  deploy(CURRENT, aConsumer(currentPostgres));
  await m.pay('e1');
  m.stage.intercept(({ name }) =>
    name === 'TransactWriteItemsCommand' ? { before: sdkError('AccessDeniedException') } : undefined,
  );
  await m.consume();
  m.stage.intercept(undefined);
  deploy(loadBundle('runtime'), aConsumer(previousPostgres), { outboxTable: undefined });
  await m.pass(10);
  expect(await counts()).toEqual([{ id: 'ship', balance: 1 }]);

  deploy(CURRENT, aConsumer(currentPostgres));
  m.clock.advance(hours(1));
  await m.pass(2);

  expect([await counts(), m.inQueue('outbox'), m.inQueue('outboxDlq')]).toEqual([ONCE_EACH, [], []]);
});
