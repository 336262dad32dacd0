import { expect } from 'vitest';
import { defineSources, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { type Body, type Cases, createGate } from '../fixture.ts';
import { createPipeline } from '../pipeline.ts';

const ignore = (): void => {};

export const ATOMICITY_CASES = {
  async 'sends no message when an unawaited helper aborts the transaction'({ db, send, library, ...f }) {
    const audit = async (tx: unknown) => {
      await library.raw(tx, 'select 1');
      await library.raw(tx, 'insert into accounts values (null)');
    };
    const handle = db.handler<Body>(async (event, work) => {
      await f.credit(event, work);
      audit(work.tx).catch(ignore);
    });

    expect(await send(handle)).toMatchObject({ kind: 'failed', error: { name: 'UnawaitedQuery' } });
    expect([await f.balance(), await f.payloads()]).toEqual([0, []]);
  },

  async 'commits no part of an unawaited transfer'({ db, send, library, ...f }) {
    const handle = db.handler(async (_event, { tx }) => {
      [5].forEach(async (amount) => {
        await library.raw(tx, 'select 1');
        await library.credit(tx, 'from', -amount);
        await library.credit(tx, 'to', amount);
      });
    });

    expect(await send(handle)).toMatchObject({ kind: 'failed', error: { name: 'UnawaitedQuery' } });
    expect(await f.sql('table accounts')).toEqual([]);
  },

  async "rolls back a consumer's unawaited transfer, and applies its retry"({ db, library, ...f }) {
    const consumer = db.consumer(async (_message, { tx, attempt }) => {
      const transfer = library.credit(tx, 'from', -attempt).then(() => library.credit(tx, 'to', attempt));
      if (attempt > 1) await transfer;
    });
    const pipeline = await createPipeline(
      defineSources({
        shop: { provider: standardWebhooks(), on: { paid: async (_event, work) => work.emit('move', null) } },
      }),
      consumer,
    );

    await pipeline.deliver('shop', 'evt_1', { type: 'paid' });
    for (let n = 0; n < 4; n += 1) {
      pipeline.advance(60_000);
      for (const job of await pipeline.poll()) await job();
    }

    expect(await f.sql('select balance from accounts order by id')).toEqual([{ balance: -2 }, { balance: 2 }]);
  },

  async 'commits unawaited queries that started before the handler returned'({ db, send, library, ...f }) {
    const handle = db.handler(async (_event, { tx }) => {
      for (const id of ['a', 'b', 'c']) library.credit(tx, id, 10).then(ignore);
    });

    expect(await send(handle)).toMatchObject({ kind: 'processed' });
    expect(await f.balance()).toBe(30);
  },

  async 'reports why an unawaited query failed'({ db, send, library, ...f }) {
    const handle = db.handler<Body>(async (event, work) => {
      await f.credit(event, work);
      library.raw(work.tx, 'table missing').then(ignore, ignore);
    });

    const outcome = await send(handle);

    expect(outcome).toMatchObject({ kind: 'failed', error: { name: 'TransactionAborted' } });
    expect(JSON.stringify(outcome)).toContain('does not exist');
    expect([await f.balance(), await f.payloads()]).toEqual([0, []]);
  },

  async 'rolls back for an unawaited query that starts after the record is complete'({ db, send, library, ...f }) {
    const gate = createGate();
    const handle = db.handler<Body>(async (event, work) => {
      await f.credit(event, work);
      work.alsoOnce('name');
      const late = gate.pass().then(async () => void (await library.raw(work.tx, 'select 1 / 0')));
      // Run the late query during the DynamoDB lookup of the `alsoOnce` name, which comes after the handler's last SQL
      // statement.
      f.stage.intercept(() => {
        gate.open();
        return { wait: late.catch(ignore) };
      });
    });

    expect(await send(handle)).toMatchObject({ kind: 'failed', error: { name: 'UnawaitedQuery' } });
    expect([await f.balance(), await f.payloads()]).toEqual([0, []]);
  },

  async 'applies a handler that switches to a role without access to the records'({ db, send, library, ...f }) {
    await f.sql(`grant usage on schema public to limited; grant all on accounts to limited;
                 alter table accounts alter plan set default current_user`);
    const handle = db.handler<Body>(async (event, work) => {
      await library.raw(work.tx, 'set local role limited');
      await f.credit(event, work);
    });

    for (const id of ['evt_1', 'evt_2']) expect(await send(handle, { id })).toEqual({ kind: 'processed', attempt: 1 });
    expect(await f.sql('table accounts')).toEqual([{ id: 'a', balance: 20, plan: 'limited' }]);
  },

  async 'counts an attempt when the handler makes the transaction read-only'({ db, send, library }) {
    const handle = db.handler(async (_event, { tx }) => void (await library.raw(tx, 'set transaction read only')));

    expect(await send(handle)).toMatchObject({ kind: 'failed', error: { name: 'TransactionRestricted' } });
  },
} satisfies Cases;
