import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { fromPg, postgres } from '../../../lambda/postgres.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { A, aTwinLedger, B, type Books, describeFacts } from '../../support/twin-facts.ts';

const servers = useServers();

const ADD =
  'insert into accounts (id, balance) values ($1, $2) on conflict (id) do update set balance = accounts.balance + $2';

async function openBooks(phase: 'prepare' | 'apply'): Promise<Books> {
  await resetDatabase(servers());
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  const db = postgres(() => fromPg(pool));
  return {
    handlerOf: (name) =>
      db.handler({
        prepare: async ({ body }, work) => void (phase === 'prepare' && name(Object(body), work)),
        async apply({ body }, work) {
          const payment = Object(body);
          if (phase === 'apply') name(payment, work);
          if (payment.isPaid !== false) await work.tx.query(ADD, [payment.shop, payment.amount]);
        },
      }),
    balances: async () =>
      Object.fromEntries(
        (await pool.query('select * from accounts')).rows.map(({ id, balance }) => [id, Number(balance)]),
      ),
  };
}

describeFacts('a SQL handler that names its change in prepare', () => openBooks('prepare'));
describeFacts('a SQL handler that names its change in apply', () => openBooks('apply'));

it("compares with the digests in a holder's record until it is marked in DynamoDB", async () => {
  const h = await aTwinLedger(await openBooks('apply'));
  const committed = Promise.withResolvers<void>();
  h.stage.intercept(({ name }) => {
    if (name !== 'TransactWriteItemsCommand') return undefined;
    committed.resolve();
    return { wait: new Promise(() => {}) };
  });
  const first = { ...A, shop: 'private' };
  await Promise.race([h.pay('first', first), committed.promise]);

  expect([await h.pay('twin', first), await h.pay('other', B)]).toEqual(['superseded', 'parked']);
  expect(JSON.stringify(await runSql(servers(), 'select output from oncehook.oncehook_events'))).not.toContain(
    'private',
  );
});

it('compares with the facts of a DynamoDB handler that it replaced', async () => {
  const h = await aTwinLedger(await openBooks('apply'));
  h.release('dynamodb', {
    on: {
      async paid(_event, work) {
        work.alsoOnce('paid', { shop: 'a' });
        work.emit('paid', {});
      },
    },
  });
  await h.pay('first', A);
  h.deploy(({ shop }, work) => work.alsoOnce('paid', { shop }));

  expect([await h.pay('twin', A), await h.pay('other', B)]).toEqual(['superseded', 'parked']);
});
