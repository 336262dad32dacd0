import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { expect } from 'vitest';
import type { Handler, OrderRule } from '../../../../lambda/core/handler/handler.ts';
import { Permanent } from '../../../../lambda/core/handler/handler-errors.ts';
import { days } from '../../../../lambda/core/time.ts';
import { afterCommit } from '../../../../lambda/postgres.ts';
import { TABLES } from '../../config.ts';
import { type Body, type Cases, createGate, type Fixture } from '../fixture.ts';

const order: OrderRule<Body> = { resource: () => 'sub_1', sequence: (event) => event.body.sequence };

const setPlan = (f: Fixture, plan: string, name?: string): Handler<Body> =>
  f.db.handler(async (_event, work) => {
    await f.library.raw(
      work.tx,
      `insert into accounts values ('a', 0, '${plan}') on conflict (id) do update set plan = excluded.plan`,
    );
    if (name !== undefined) work.alsoOnce(name);
  });

const planOf = async (f: Fixture): Promise<unknown> => (await f.sql('select plan from accounts'))[0]?.['plan'];

/** A handler that calls `alsoOnce` last, after its writes. */
const twin = (f: Fixture): Handler<Body> =>
  f.db.handler(async (event, work) => {
    await f.credit(event, work);
    work.alsoOnce('payment');
  });

/** Names its change with facts, and credits it only if the event's sequence is above 0. */
async function payAfterEmptyRun(f: Fixture, db = f.db): Promise<unknown> {
  const handle = db.handler<Body>(async ({ body }, work) => {
    work.alsoOnce('payment', { amount: 10 });
    await afterCommit(() => {});
    if (body.sequence > 0) await f.library.credit(work.tx, 'a', 10);
  });
  for (const sequence of [0, 1, 2]) await f.send(handle, { id: `evt_${sequence}`, sequence });
  return f.balance();
}

export const ORDER_CASES = {
  async 'leaves the name of an empty run free under repeatable read'(f) {
    expect(await payAfterEmptyRun(f, f.instance({ isolation: 'repeatable read' }))).toBe(10);
  },

  async 'leaves the name of an empty run free under serializable'(f) {
    expect(await payAfterEmptyRun(f, f.instance({ isolation: 'serializable' }))).toBe(10);
  },

  async 'leaves the name of an empty run free, although it called afterCommit'(f) {
    expect(await payAfterEmptyRun(f)).toBe(10);
  },

  async "leaves the name of an empty run free, although a trigger on Oncehook's table wrote"(f) {
    await f.sql(`create table audit (key text);
      create function audit() returns trigger language plpgsql as 'begin insert into audit values (new.key); return new; end';
      create trigger audit after insert on oncehook.oncehook_events for each row execute function audit()`);

    expect(await payAfterEmptyRun(f)).toBe(10);
  },

  async 'does not let an old event reactivate a canceled subscription'(f) {
    await f.send({ order, handle: setPlan(f, 'canceled') }, { sequence: 100 });

    const outcome = await f.send({ order, handle: setPlan(f, 'active') }, { id: 'old', sequence: 40 });

    expect([outcome.kind, await planOf(f)]).toEqual(['superseded', 'canceled']);
  },

  async 'orders the sources of one scope, with or without alsoOnce, and no others'(f) {
    const rule = (scope: string, plan: string, name?: string) => ({
      order: { ...order, scope },
      handle: setPlan(f, plan, name),
    });
    await f.send(rule('billing', 'trial', 'change-2'), { sequence: 2 });
    await f.send(rule('billing', 'canceled'), { id: 'newest', sequence: 4 });

    const older = await f.send(rule('billing', 'active', 'change-3'), { source: 'thin', sequence: 3 });
    expect([older.kind, await planOf(f)]).toEqual(['superseded', 'canceled']);
    expect(await f.send(rule('shop', 'other', 'shop-1'), { source: 'shop' })).toMatchObject({ kind: 'processed' });
  },

  async 'follows the tie option, and replays the event that holds the sequence'(f) {
    const handle = f.db.handler(f.credit);
    await f.send({ order, handle });
    await f.clear();

    expect(await f.send({ order, handle })).toMatchObject({ kind: 'processed' });
    expect(await f.send({ order, handle }, { id: 'b' })).toMatchObject({ kind: 'superseded' });
    expect(await f.send({ order: { ...order, tie: 'apply' }, handle }, { id: 'c' })).toMatchObject({
      kind: 'processed',
    });
  },

  async 'starts no step for a stale event or an applied twin'(f) {
    let calls = 0;
    const handle = f.db.handler<Body>({
      async prepare(event, work) {
        work.alsoOnce(`change-${event.body.sequence}`);
        await work.step(event.id, async () => calls++).catch(() => {});
      },
      apply: f.credit,
    });
    await f.crashAfterCommit({ order, handle }, { sequence: 2 });

    expect(await f.send({ order, handle }, { id: 'old', sequence: 1 })).toMatchObject({ kind: 'superseded' });
    expect(await f.send(handle, { id: 'twin', sequence: 2 })).toMatchObject({ kind: 'duplicate' });
    expect([calls, await f.balance()]).toEqual([1, 10]);
  },

  async 'does not commit when prepare catches a failed check before a step'(f) {
    const handle = f.db.handler<Body>({
      async prepare(_event, work) {
        Object.assign(f.proxy, { mode: 'reset' }).disconnect();
        await work.step('notify', async () => {}).catch(() => {});
        f.proxy.mode = 'up';
      },
      apply: f.credit,
    });

    expect(await f.send({ order, handle })).toMatchObject({ kind: 'retry-later' });
  },

  async 'keeps the sequences and names of a DynamoDB handler'(f) {
    await f.send(
      {
        order,
        handle: (_event, work) => {
          work.alsoOnce('payment');
          return work.step('pay', async () => {});
        },
      },
      { sequence: 5 },
    );
    const rule = { order, handle: f.db.handler(f.credit) };

    expect(await f.send(rule, { id: 'old', sequence: 4 })).toMatchObject({ kind: 'superseded' });
    expect(await f.send(twin(f), { id: 'twin' })).toMatchObject({ kind: 'duplicate' });
    expect(await f.send(rule, { id: 'new', sequence: 6 })).toMatchObject({ kind: 'processed' });
  },

  async 'applies concurrent twins with different step names once'(f) {
    const gates = [createGate(), createGate()];
    const outcomes = gates.map((gate, n) => {
      const handle = f.instance().handler<Body>({
        async prepare(_event, work) {
          work.alsoOnce('payment');
          await work.step(`step-${n}`, gate.pass);
        },
        apply: f.credit,
      });
      return f.send(handle, { id: `evt_${n}` });
    });
    await Promise.all(gates.map((gate) => gate.reached));
    for (const gate of gates) gate.open();

    expect((await Promise.all(outcomes)).map(({ kind }) => kind).sort()).toEqual(['duplicate', 'processed']);
    expect(await f.balance()).toBe(10);
  },

  async 'rolls back a twin that calls alsoOnce after its writes'(f) {
    await f.crashAfterCommit(twin(f));

    expect(await f.send(twin(f), { id: 'twin' })).toMatchObject({ kind: 'duplicate' });
    expect(await f.balance()).toBe(10);
  },

  async 'treats a twin that throws as a duplicate'(f) {
    await f.send(twin(f));

    for (const error of [new Error('already paid'), new Permanent('already paid')]) {
      const throwing = f.db.handler(async (_event, work) => {
        work.alsoOnce('payment');
        throw error;
      });
      expect(await f.send(throwing, { id: error.name })).toMatchObject({ kind: 'duplicate' });
    }
  },

  async 'orders twins from two sources by one sequence'(f) {
    for (const [plan, sequence] of [
      ['canceled', 2],
      ['active', 1],
    ] as const) {
      for (const source of ['snapshot', 'thin'])
        await f.send(
          { order: { ...order, scope: 'plans' }, handle: setPlan(f, plan, plan) },
          { source, id: plan, sequence },
        );
    }

    expect(await planOf(f)).toBe('canceled');
  },

  async 'orders an event without a name only within its source, as a DynamoDB handler does'(f) {
    for (const store of ['dynamodb', 'sql']) {
      const apply = async ({ source }: { source: string }, work: { alsoOnce(name: string): void }) => {
        if (source === 'thin') work.alsoOnce(store);
      };
      const rule = {
        order: { ...order, resource: () => store },
        handle: store === 'sql' ? f.db.handler(apply) : apply,
      };
      await f.send(rule, { id: store, source: 'snapshot', sequence: 2 });

      expect(await f.send(rule, { id: store, source: 'thin', sequence: 1 })).toMatchObject({ kind: 'processed' });
    }
  },

  async 'raises unused-name and leaves the name free only without a statement'(f) {
    const unpaid = f.db.handler<Body>(async (_event, work) => work.alsoOnce('payment'));
    expect(await f.send(unpaid)).toMatchObject({ kind: 'processed', warnings: ['unused-name'] });
    const paid = setPlan(f, 'paid', 'payment');

    expect(await f.send(paid, { id: 'paid' })).toEqual({ kind: 'processed', attempt: 1 });
    expect(await f.send(setPlan(f, 'twin', 'payment'), { id: 'twin' })).toMatchObject({ kind: 'duplicate' });
    expect(await planOf(f)).toBe('paid');
  },

  async 'gives a cleared name to exactly one more twin'(f) {
    await f.send(twin(f));
    await f.clear('also:#payment');
    await f.crashAfterCommit(twin(f), { id: 'second' });

    expect(await f.send(twin(f), { id: 'third' })).toMatchObject({ kind: 'duplicate' });
    expect(await f.balance()).toBe(20);
  },

  async 'frees a name of 0.23.1 once TTL has deleted its row'(f) {
    await f.send(twin(f));
    f.clock.advance(days(15));
    await f.stage.client.send(new DeleteItemCommand({ TableName: TABLES.inbox, Key: { id: { S: 'also:#payment' } } }));

    expect(await f.send(twin(f), { id: 'later' })).toMatchObject({ kind: 'processed' });
  },

  async 'parks an old event whose twin may have been forgotten'(f) {
    await f.send(f.db.handler(() => Promise.reject(new Permanent('bug'))));
    f.clock.advance(days(15));

    expect(await f.send(twin(f))).toMatchObject({ kind: 'parked', reason: 'expired' });
    expect(await f.balance()).toBe(0);
  },
} satisfies Cases;
