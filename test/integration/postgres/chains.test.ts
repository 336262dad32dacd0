/** A SQL consumer commits in PostgreSQL before its child reaches the outbox, so a crash in between must lose nothing. */
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { defineSources, type Handler, standardWebhooks } from '../../../lambda/oncehook.ts';
import { fromPg, postgres } from '../../../lambda/postgres.ts';
import { testReceiver, testSchedules } from '../../../packages/local/testing.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';

const servers = useServers();

const COUNT =
  'insert into accounts (id, balance) values ($1, 1) on conflict (id) do update set balance = accounts.balance + 1';
const ONCE_EACH = [
  { id: 'mail', balance: 1 },
  { id: 'ship', balance: 1 },
];
const counts = () => runSql(servers(), 'select id, balance from accounts order by id');
const paid: Handler = async (_event, work) => work.emit('ship', {});

/** Counts each topic's commits. `ship` also emits `mail`. */
function aConsumer() {
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  return postgres(() => fromPg(pool)).consumer(async ({ topic }, work) => {
    await work.tx.query(COUNT, [topic]);
    if (topic === 'ship') work.emit('mail', {});
  });
}

it('each message of a chain commits once in every schedule', async () => {
  const consumer = aConsumer();
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });

  const { isSample } = await testSchedules({
    receiver: () => resetDatabase(servers()).then(() => testReceiver({ sources, consumer })),
    events: [{ source: 'shop', body: { type: 'paid' } }],
    check: async ({ parked }) => expect([await counts(), parked]).toEqual([ONCE_EACH, []]),
  });

  expect(isSample).toBe(false);
});
