/** Credits that change together with your own work: in a handler, or with a job's row. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { pgTable, text } from 'drizzle-orm/pg-core';
import { defineSources, Permanent, stripe } from 'oncehook';
import { grant } from '../app/grant.ts';
import type { CreditRequest } from '../app/ledger.ts';
import { spend } from '../app/spend.ts';
import { db } from '../lambda/db.ts';
import { orm, receiverOf } from './open-ledger.ts';

const jobs = pgTable('jobs', { accountId: text('account_id'), id: text() });

const on = {
  grant: db.handler<CreditRequest>(({ body }, work) => grant(work.tx, body)),
  spend: db.handler<CreditRequest>(async ({ body }, work) => ({ isPaid: await spend(work.tx, body) })),
  fail: db.handler<CreditRequest>(async ({ body }, work) => {
    await grant(work.tx, body);
    throw new Permanent('The handler fails after its grant.');
  }),
};

const ofAda = (requestId: string, credits: number) => ({ accountId: 'ada', requestId, credits });
const event = (type: string, request: CreditRequest) => ({ id: `evt_${crypto.randomUUID()}`, type, ...request });
const balance = async () => (await orm.query.accounts.findFirst())?.credits;

/** Opens a ledger in which Ada has 50 credits. */
async function open(t: TestContext) {
  const hooks = await receiverOf(defineSources({ stripe: { provider: stripe(), on } }));
  t.after(hooks.close);
  await grant(orm, ofAda('sign-up', 50));
  return hooks;
}

test('a handler and the application share their request IDs', async (t) => {
  const hooks = await open(t);

  const grants = [event('grant', ofAda('sign-up', 50)), event('grant', ofAda('bonus', 5))];
  const spends = ['job-1', 'job-1', 'job-2'].map((id) => event('spend', ofAda(id, 30)));
  for (const body of [...grants, ...spends]) assert.equal((await hooks.send('stripe', body)).outcome, 'processed');

  assert.equal(await spend(orm, ofAda('job-1', 30)), true);
  await assert.rejects(spend(orm, ofAda('job-1', 5)), /different amount/);
  assert.equal(await balance(), 25);
});

test('a handler that fails grants nothing', async (t) => {
  const hooks = await open(t);

  assert.equal((await hooks.send('stripe', event('fail', ofAda('bonus', 5)))).outcome, 'parked');

  assert.equal(await balance(), 50);
});

test("a job's row commits only together with its debit, and its failed constraint throws", async (t) => {
  await open(t);
  await orm.$client.exec(
    "create table jobs (account_id text, id text primary key check (id <> 'invalid'), unique (account_id, id))",
  );
  const reserve = (id: string, credits: number, accountId = 'ada') =>
    orm.transaction(async (tx) => {
      if (!(await spend(tx, { accountId, requestId: id, credits }))) return false;
      await tx
        .insert(jobs)
        .values({ accountId, id })
        .onConflictDoNothing({ target: [jobs.accountId, jobs.id] });
      return true;
    });

  for (const _run of [1, 2]) assert.equal(await reserve('job-1', 30), true);
  assert.equal(await reserve('job-2', 30), false);
  await assert.rejects(reserve('invalid', 10), /insert into "jobs"/);

  assert.deepEqual([await balance(), await orm.select().from(jobs)], [20, [{ accountId: 'ada', id: 'job-1' }]]);

  // Another account cannot pay for a job whose row it does not get.
  await grant(orm, { accountId: 'bob', requestId: 'sign-up', credits: 50 });
  await assert.rejects(reserve('job-1', 30, 'bob'), /insert into "jobs"/);
  assert.equal(await spend(orm, { accountId: 'bob', requestId: 'all', credits: 50 }), true);
});
