/** Runs the statement of "Correct a wrong account" in the README of `stripe-postgres`. */
import { drizzle } from 'drizzle-orm/node-postgres';
import { migrate } from 'drizzle-orm/node-postgres/migrator';
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { paid, refund } from '../../examples/stripe-postgres/test/scenarios.ts';
import { copyTemplate } from '../support/payments/template.ts';
import { sectionOf } from '../unit/docs/pages.ts';
import { useServers } from './support/conformance.ts';
import { urlOf } from './support/servers.ts';

const servers = useServers();
const section = sectionOf('examples/stripe-postgres/README.md', 'Correct a wrong account');
const correction = /```sql\n([^`]+)/.exec(section)?.[1] ?? '';

it.each([
  ['refund', 'correction', 400],
  ['correction', 'refund', 400],
  ['correction', 'correction', 500],
] as const)('moves the credits once if an uncommitted %s blocks a %s', async (first, second, moved) => {
  const project = copyTemplate('stripe-postgres');
  const { onSession, onRefund } = await import(`${project}/lambda/handlers.ts`);
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  const orm = drizzle(pool);
  await migrate(orm, { migrationsFolder: `${project}/drizzle` });
  await pool.query('truncate accounts, payments cascade');
  type Transaction = Pick<typeof orm, 'execute'>;
  const steps = {
    purchase: (tx: Transaction) => onSession({ body: paid() }, { tx, emit() {} }),
    refund: (tx: Transaction) => onRefund({ body: refund('re_1', 200) }, { tx }),
    correction: (tx: Transaction) => tx.execute(correction),
  };
  const balances = async () =>
    (await pool.query('select json_object_agg(account_id, credits) as balances from accounts')).rows[0].balances;
  await orm.transaction(steps.purchase);

  const { blocked } = await orm.transaction(async (tx) => {
    await steps[first](tx);
    const waiting = orm.transaction(steps[second]);
    await expect.poll(async () => (await pool.query('select from pg_locks where not granted')).rowCount).toBe(1);
    return { blocked: waiting };
  });
  await blocked;
  expect(await balances()).toEqual({ ada: 0, bob: moved });

  for (const step of Object.values(steps)) await orm.transaction(step);
  expect(await balances()).toEqual({ ada: 0, bob: 400 });

  const undone = await pool.query(correction.replace("'ada', 'bob'", "'bob', 'ada'"));
  expect([undone.rows.length, await balances()]).toEqual([2, { ada: 400, bob: 0 }]);
});
