import type { PoolClient } from 'pg';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { type Handler, type HandlerAnswer, type HandlerOptions, verbatim } from '../../../../lambda/oncehook.ts';
import { type Database, fromPglite, type PrepareWork, postgres, type SqlWork } from '../../../../lambda/postgres.ts';
import { type TestReceiverOptions, testSchedules } from '../../../../packages/local/testing.ts';
import { captureWarnings, EVENT, put, receiverOf } from '../../../support/flows/a-handler-receiver.ts';
import { startPglite } from '../../../support/pglite.ts';

const pglite = await startPglite();
const db = postgres<PoolClient>(() => Promise.reject(new Error('tests do not connect')));
beforeEach(async () => {
  await pglite.exec('drop schema if exists oncehook cascade; drop table if exists log; create table log (n int)');
});
afterAll(() => pglite.close());

async function deliver(handler: Handler, options: HandlerOptions = {}, more: Partial<TestReceiverOptions> = {}) {
  const printed = captureWarnings();
  const receiver = await receiverOf(handler, options, { postgres: { db, database: fromPglite(pglite) }, ...more });
  await receiver.send('shop', EVENT);
  await receiver.drain();
  const { outcome, warnings } = receiver.outcomes.at(-1) ?? {};
  return { outcome, warnings, rows: (await pglite.query('table log')).rows.length, printed };
}

const insertThen =
  (code: (work: Omit<SqlWork<PoolClient>, 'emit'>) => HandlerAnswer) =>
  async (_input: unknown, work: Omit<SqlWork<PoolClient>, 'emit'>) => {
    await work.tx.query('insert into log values (1)');
    return code(work);
  };

const ignoring = (call: () => unknown): Promise<undefined> =>
  Promise.resolve()
    .then(call)
    .then(
      () => undefined,
      () => undefined,
    );

it.each<[string, Handler]>([
  ['returns status 500', db.handler(insertThen(async () => ({ statusCode: 500 })))],
  ['catches an invalid message', db.handler(insertThen((work) => ignoring(() => Object(work).emit('', {}))))],
  ['catches a DynamoDB write', db.handler(insertThen((work) => ignoring(() => Object(work).write(put('a')))))],
  [
    'catches an invalid step in prepare',
    db.handler({
      prepare: (_event, work) => ignoring(() => work.step('a b', async () => 1)),
      apply: insertThen(async () => {}),
    }),
  ],
  [
    'has a step that returns a failed AWS call',
    db.handler({
      prepare: (_event, work) => work.step('send', async () => ({ $metadata: {}, FailedEntryCount: 1 })),
      apply: insertThen(async () => {}),
    }),
  ],
  [
    'has an alreadyDone that returns null',
    db.handler({
      prepare: (_event, work) => work.step<unknown>('pay', async () => 1, { alreadyDone: async () => null }),
      apply: insertThen(async () => {}),
    }),
  ],
  [
    'gives its name inside a step, and then fails once',
    db.handler({
      prepare: (_event, work) => work.step('pay', async () => work.alsoOnce('paid:1')),
      apply: insertThen(async ({ attempt }) => (attempt === 1 ? new Error('503') : undefined)),
    }),
  ],
  [
    'gives the name paid:null in prepare',
    db.handler({ prepare: async (_event, work) => work.alsoOnce('paid:null'), apply: insertThen(async () => {}) }),
  ],
  ['gives the name paid:null in apply', db.handler(insertThen(async (work) => work.alsoOnce('paid:null')))],
])('a SQL handler that %s is parked, and commits nothing', async (_name, handler) => {
  expect(await deliver(handler)).toMatchObject({ outcome: 'parked', rows: 0 });
});

it('an unpaid event leaves its name to the payment, which is applied once', async () => {
  captureWarnings();
  const handler = db.handler(async ({ id }, work) => {
    work.alsoOnce('paid:1');
    if (id !== 'unpaid') await work.tx.query('insert into log values (1)');
  });
  const receiver = await receiverOf(handler, {}, { postgres: { db, database: fromPglite(pglite) } });

  for (const id of ['unpaid', 'paid', 'twin']) await receiver.send('shop', { ...EVENT, id });

  expect(receiver.outcomes.map(({ outcome }) => outcome)).toEqual(['processed', 'processed', 'duplicate']);
  expect((await pglite.query('table log')).rows).toHaveLength(1);
});

it.each([
  ['commits if it emits a message', true, 'processed'],
  ['is parked if it does nothing', false, 'parked'],
])('a retry without SQL writes after a rollback %s', async (_case, declines, outcome) => {
  const handler = db.handler(async (_event, work) => {
    if (work.attempt === 1)
      await work.tx.query('insert into log values (1)').then(() => Promise.reject(new Error('503')));
    if (declines) work.emit('declined', {});
  });

  expect(await deliver(handler)).toMatchObject({ outcome, rows: 0 });
});

it('a SQL consumer that returns an Error is rolled back', async () => {
  const consumer = db.consumer(insertThen(async () => new Error('no mail')));

  const delivered = await deliver(async (_event, work) => work.emit('mail', {}), {}, { consumer });

  expect(delivered).toMatchObject({ outcome: 'parked', rows: 0 });
});

it('a status that prepare returns is data for apply', async () => {
  const handler = db.handler({ prepare: () => ({ statusCode: 404 }), apply: insertThen(async () => {}) });

  expect(await deliver(handler)).toMatchObject({ outcome: 'processed', rows: 1 });
});

it('a late message of a SQL handler is logged', async () => {
  const { promise, resolve } = Promise.withResolvers<SqlWork<PoolClient>>();
  const { printed } = await deliver(
    db.handler(async (_event, work) => resolve(work)),
    {},
  );

  (await promise).emit('late', {});

  expect(printed()).toContain('work.emit: the handler has already returned');
});

it("a new warning does not change what toEqual sees of a transaction's own warnings", async () => {
  const handler = db.handler(async (_event, work) => {
    const { tx } = work;
    await tx.query('savepoint s');
    await tx.query('select * from missing').catch(() => tx.query('rollback to savepoint s'));
    work.alsoOnce(`paid:${verbatim(work, 'null')}`);
  });

  const { warnings, printed } = await deliver(handler, {});

  expect(warnings).toEqual(['caught-error']);
  expect(printed()).toContain('suspect-name');

  const schedules = await testSchedules({
    receiver: async () => {
      await pglite.exec('drop schema oncehook cascade');
      return receiverOf(handler, {}, { postgres: { db, database: fromPglite(pglite) } });
    },
    events: [{ source: 'shop', body: EVENT }],
    maxSchedules: 2,
    check: () => true,
  });
  expect(schedules.warnings).toEqual(['suspect-name']);
});

describe('prepare and its transaction are one run', () => {
  const none = async (): Promise<void> => {};
  const name = async (_input: unknown, work: Pick<PrepareWork, 'alsoOnce'>) => work.alsoOnce('paid:1');
  const step = (_input: unknown, work: PrepareWork) => work.step('pay', none);
  const nameThenStep = (input: unknown, work: PrepareWork) => name(input, work).then(() => step(input, work));
  const stepThenName = (input: unknown, work: PrepareWork) => step(input, work).then(() => name(input, work));

  it.each<[string, string | undefined, Handler]>([
    ['only a name in the transaction', 'unused-name', db.handler(name)],
    ['only a name in prepare', 'unused-name', db.handler({ prepare: name, apply: none })],
    ['a name, then a statement', undefined, db.handler({ prepare: name, apply: insertThen(none) })],
    ['a name, a step and the same name', undefined, db.handler({ prepare: nameThenStep, apply: name })],
    ['a step, then a name in prepare', 'late-name', db.handler({ prepare: stepThenName, apply: none })],
    ['a step, then a name in the transaction', 'late-name', db.handler({ prepare: step, apply: name })],
  ])('%s raises %s', async (_what, warning, handler) => {
    const { outcome, warnings, printed } = await deliver(handler);

    expect([outcome, warnings?.join()]).toEqual(['processed', warning]);
    expect(printed().match(/inbox show SOURCE ID/g) ?? []).toHaveLength(warning === undefined ? 0 : 1);
  });

  it('a rerun that skips prepare still raises late-name', async () => {
    let runs = 0;
    const handler = db.handler({
      prepare: step,
      async apply(event, work) {
        if (++runs === 1) await work.tx.query('do $$ begin raise serialization_failure; end $$');
        await name(event, work);
      },
    });

    expect([(await deliver(handler, {})).warnings, runs]).toEqual([['late-name'], 2]);
  });

  it('a SQL consumer that only takes a name raises unused-name', async () => {
    const delivered = await deliver(async (_event, work) => work.emit('mail', {}), {}, { consumer: db.consumer(name) });

    expect(delivered.warnings).toEqual(['unused-name']);
  });

  it('an adapter whose statements cannot be counted raises no unused-name', async () => {
    const database: Database<unknown> = {
      transaction: (run) =>
        pglite.transaction((tx) => run(tx, async (sql, values = []) => (await tx.query<never>(sql, [...values])).rows)),
    };

    const delivered = await deliver(db.handler(name), {}, { postgres: { db, database } });

    expect(delivered).toMatchObject({ outcome: 'processed', warnings: undefined });
  });
});
