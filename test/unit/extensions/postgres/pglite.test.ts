import { drizzle } from 'drizzle-orm/pglite';
import { Kysely, PGliteDialect, sql } from 'kysely';
import type { PoolClient } from 'pg';
import { afterAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { parseJson } from '../../../../lambda/core/encoding/json.ts';
import type { Hooks } from '../../../../lambda/core/handler/hooks.ts';
import { isSqlHandler } from '../../../../lambda/core/handler/sql-handler.ts';
import { type Consumer, defineSources, type Handler, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { type Database, fromDrizzle, fromKysely, fromPglite, postgres, toJsonb } from '../../../../lambda/postgres.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { startPglite } from '../../../support/pglite.ts';
import { PAYLOADS } from '../../../support/postgres/cases/payloads.ts';

const pglite = await startPglite();
const db = postgres<PoolClient & Kysely<unknown>>(() => Promise.reject(new Error('tests do not connect')));
beforeEach(
  async () =>
    void (await pglite.exec(
      'drop schema if exists oncehook cascade; drop table if exists log; create table log (entry text)',
    )),
);
afterAll(() => pglite.close());

async function deliverTwice(
  paid: Handler,
  {
    consumer = db.consumer(async () => {}),
    hooks = {},
    database = fromPglite(pglite),
  }: { consumer?: Consumer; hooks?: Hooks; database?: Database<unknown> } = {},
) {
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } }, hooks);
  const receiver = await testReceiver({ sources, consumer, postgres: { db, database } });
  onTestFinished(receiver.close);
  const first = await receiver.send('shop', { type: 'paid' }, { id: 'evt_1' });
  await receiver.send('shop', { type: 'paid' }, { id: 'evt_1' });
  await receiver.drain();
  return {
    first,
    parked: receiver.parked,
    log: (await pglite.query<{ entry: string }>('table log')).rows.map(({ entry }) => entry),
  };
}

const record = db.handler(async (event, work) => {
  await work.tx.query('insert into log values ($1)', [event.id]);
  work.emit('receipt', 'sent');
});

it('runs a pg handler and consumer once each', async () => {
  const consumer = db.consumer({
    prepare: (message, work) => work.step('mail', async () => `${message.topic} ${message.payload}`),
    apply: async (_message, work, entry) => void (await work.tx.query('insert into log values ($1)', [entry])),
  });

  expect((await deliverTwice(record, { consumer })).log).toEqual(['evt_1', 'receipt sent']);
});

it('paces a SQL handler with rateLimit and serialize', async () => {
  const paid = { handle: record, rateLimit: { perSecond: 1 }, serialize: () => 'one' };
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });
  await using receiver = await testReceiver({ sources, postgres: { db, database: fromPglite(pglite) } });
  for (const id of ['a', 'b', 'c', 'a']) await receiver.send('shop', { type: 'paid' }, { id });
  const entries = async () => (await pglite.query<{ entry: string }>('table log')).rows.map(({ entry }) => entry);

  await receiver.advance(1000);
  expect(await entries()).toEqual(['a', 'b']);
  await receiver.drain();

  expect(await entries()).toEqual(['a', 'b', 'c']);
});

it("runs the SQL handler of each message's topic, and parks any other topic", async () => {
  const handler = db.handler(async (_event, work) => {
    for (const topic of ['plain', 'prepared', 'other']) work.emit(topic, topic);
  });
  const consumer = db.consumer({
    plain: async ({ payload }, work) => void (await work.tx.query('insert into log values ($1)', [payload])),
    prepared: {
      prepare: ({ payload }) => `${payload} first`,
      apply: async (_message, work, entry: string) =>
        void (await work.tx.query('insert into log values ($1)', [entry])),
    },
  });

  const { log, parked } = await deliverTwice(handler, { consumer });

  expect(log).toEqual(['plain', 'prepared first']);
  expect(parked).toMatchObject([{ type: 'other', reason: 'no-handler' }]);
  expect(isSqlHandler(consumer.handle)).toBe(true);
});

it("takes a topic's lock before `prepare`, and stores its epoch in PostgreSQL", async () => {
  const consumer = db.consumer({
    receipt: {
      serialize: ({ payload }) => `mail:${payload}`,
      handle: {
        prepare: ({ payload }) => `${payload} first`,
        apply: async (_message, work, entry: string) =>
          void (await work.tx.query('insert into log values ($1)', [entry])),
      },
    },
  });

  expect((await deliverTwice(record, { consumer })).log).toEqual(['evt_1', 'sent first']);
  expect(JSON.stringify((await pglite.query('table oncehook.oncehook_sequences')).rows)).toContain(
    'lock:outbox:#mail:sent',
  );
  expect(isSqlHandler(consumer.handle)).toBe(true);
});

it("frees a topic's key as soon as its SQL has committed", async () => {
  const handler: Handler = async (_event, work) => {
    for (const n of [1, 2]) work.emit('receipt', n);
  };
  const ran: unknown[] = [];
  const consumer = db.consumer({
    receipt: { serialize: () => 'a', handle: async ({ payload }) => void ran.push(payload) },
  });
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid: handler } } });
  await using receiver = await testReceiver({ sources, consumer, postgres: { db, database: fromPglite(pglite) } });
  await receiver.send('shop', { type: 'paid' }, { id: 'evt_1' });

  await receiver.advance(30_000);

  expect(ran).toEqual([1, 2]);
});

it('reruns only `apply` after a conflict in a topic with serialize', async () => {
  const runs: string[] = [];
  const conflict = "do $$ begin raise exception 'conflict' using errcode = '40P01'; end $$";
  const consumer = db.consumer({
    receipt: {
      serialize: () => 'conflict',
      handle: {
        prepare: () => runs.push('prepare'),
        async apply(_message, work, _prepared: number) {
          if (runs.push('apply') === 2) await work.tx.query(conflict);
        },
      },
    },
  });

  await deliverTwice(record, { consumer });

  expect(runs).toEqual(['prepare', 'apply', 'apply']);
});

it("calls a topic's methods on its instance", async () => {
  class Receipts {
    readonly #entry = 'by a method';
    serialize() {
      return this.#entry;
    }
    async handle(_message: unknown, work: { readonly tx: PoolClient }) {
      await work.tx.query('insert into log values ($1)', [this.#entry]);
    }
  }

  const { log, parked } = await deliverTwice(record, { consumer: db.consumer({ receipt: new Receipts() }) });

  expect([log, parked]).toEqual([['evt_1', 'by a method'], []]);
});

it('runs a Kysely handler', async () => {
  const database = fromKysely(new Kysely({ dialect: new PGliteDialect({ pglite }) }));
  const handler = db.handler(
    async (event, work) => void (await sql`insert into log values (${event.id})`.execute(work.tx)),
  );

  expect((await deliverTwice(handler, { database })).log).toEqual(['evt_1']);
});

it('runs a Drizzle handler with a nested transaction', async () => {
  const client = drizzle(pglite);
  const handler = db.handler(async (_event, work) => {
    await (work.tx as unknown as typeof client).transaction((nested) =>
      nested.execute("insert into log values ('nested')"),
    );
  });

  expect((await deliverTwice(handler, { database: fromDrizzle(client) })).log).toEqual(['nested']);
});

it('keeps a committed event processed when the around hook then throws', async () => {
  const hooks: Hooks = { around: (_event, next) => next().then(() => Promise.reject(new Error('tracing'))) };

  expect(await deliverTwice(record, { hooks })).toMatchObject({ first: { outcome: 'processed' }, log: ['evt_1'] });
});

it.each(['write', 'get', 'query', 'step'])(
  'explains that work.%s is not available in the transaction',
  async (member) => {
    const { first } = await deliverTwice(db.handler(async (_event, work) => Reflect.get(work, member)()));

    expect(first).toMatchObject({
      outcome: 'parked',
      error: { message: expect.stringContaining(`work.${member} is not available`) },
    });
  },
);

it('rolls back a consumer that emits its own topic', async () => {
  const consumer = { handle: record as never };

  expect(await deliverTwice(record, { consumer })).toMatchObject({ log: ['evt_1'], parked: [{ reason: 'permanent' }] });
});

const logUnawaited = async (_input: unknown, { tx }: { tx: PoolClient }): Promise<void> => {
  ['debit'].forEach(async (entry) => {
    await tx.query('insert into log values ($1)', [entry]);
    await tx.query("insert into log values ('credit')");
  });
};

it('rolls back a handler that does not await its queries', async () => {
  expect(await deliverTwice(db.handler(logUnawaited))).toMatchObject({
    first: { error: { name: 'UnawaitedQuery' } },
    log: [],
  });
});

it('rolls back a consumer that does not await its queries', async () => {
  expect(await deliverTwice(record, { consumer: db.consumer(logUnawaited) })).toMatchObject({
    log: ['evt_1'],
    parked: [{}],
  });
});

it('fails with QueryOutsideTransaction for a query that bypasses the transaction, and never runs it', async () => {
  const handler = db.handler(async (_event, work) => {
    if (work.attempt === 1) await pglite.query("insert into log values ('outside')");
  });

  expect(await deliverTwice(handler)).toMatchObject({ first: { error: { name: 'QueryOutsideTransaction' } }, log: [] });
});

it.each(PAYLOADS)('stores %s through toJsonb', async (text, body) => {
  expect((await pglite.query('select $1::jsonb::text as body', [toJsonb(parseJson(text))])).rows).toEqual([{ body }]);
});

it('rejects bytes in toJsonb', () => {
  expect(() => toJsonb(Buffer.from('{}'))).toThrow('bytea');
});
