import { describe, expect, it } from 'vitest';
import * as entry from '../../../lambda/postgres.ts';
import { caught } from '../../support/postgres/ambient/application.ts';
import { type Body, type Cases, withFixture } from '../../support/postgres/fixture.ts';
import type { Library } from '../../support/postgres/libraries.ts';
import type { Servers } from '../../support/postgres/servers.ts';
import { raising } from './ambient/meaning.ts';

const CASES: Cases = {
  async 'commits, warns or fails according to the error that it caught in its own savepoint'({
    db,
    send,
    library,
    ...f
  }) {
    const catching = (state: string) =>
      db.handler(async (_event, { tx }) => {
        await library.raw(tx, 'savepoint s');
        await caught(library.raw(tx, raising(state)));
        await library.raw(tx, 'rollback to s');
        await library.credit(tx, 'a', 10);
      });

    expect(await send(catching('23505'), { id: '1' })).toEqual({ kind: 'processed', attempt: 1 });
    expect(await send(catching('55P03'), { id: '2' })).toMatchObject({ warnings: ['caught-error'] });
    expect(await send(catching('53100'), { id: '3' })).toMatchObject({
      kind: 'failed',
      error: { name: 'CaughtDatabaseError' },
    });
    for (const id of ['23503', '58P01', '53400', '57014'])
      expect(await send(catching(id), { id })).toMatchObject({ kind: 'processed', warnings: ['caught-error'] });
    expect(await f.balance()).toBe(60);
  },

  async 'holds its advisory lock until the end, and releases it from an aborted transaction'({
    db,
    send,
    library,
    ...f
  }) {
    const locks = async () => (await f.sql("select from pg_locks where locktype = 'advisory'")).length;
    const held: number[] = [];
    const locking = (then: string) =>
      db.handler(async (_event, { tx }) => {
        await library.raw(tx, 'select pg_advisory_lock(1)::text');
        await library.raw(tx, then);
        held.push(await locks());
      });

    await send(locking('select 1 / 0'));
    expect(await locks()).toBe(0);
    await send(locking('select pg_advisory_unlock(1)'));

    expect([held, await locks()]).toEqual([[1], 0]);
  },

  async 'runs afterCommit once, although a savepoint and a conflict rolled back'({ db, send, library, ...f }) {
    const seen: unknown[] = [];
    let runs = 0;
    const handle = db.handler<Body>(async (event, work) => {
      await f.credit(event, work);
      await entry.afterCommit(async () => seen.push(await f.balance()));
      await library.raw(work.tx, 'savepoint "sp1"');
      await entry.afterCommit(() => seen.push('rolled back'));
      await library.raw(work.tx, 'rollback to savepoint "sp1"');
      if (++runs === 1) await library.raw(work.tx, raising('40001'));
    });

    expect([await send(handle), seen]).toEqual([{ kind: 'processed', attempt: 1 }, [10]]);
  },

  async 'parks a rerun or a retry that writes nothing, but not a later replay'({ db, send, library, ...f }) {
    const marking = (state: string) => {
      let isMarked = false;
      return db.handler(async (_event, { tx }) => {
        if (isMarked) return;
        await library.credit(tx, 'a', 10);
        isMarked = true;
        await library.raw(tx, raising(state));
      });
    };
    const retried = marking('P0001');
    await send(retried);

    const parked = { kind: 'parked', reason: 'permanent', error: { name: 'RetryWroteNothing' } };
    expect(await send(retried)).toMatchObject(parked);
    expect(await send(marking('40001'), { id: 'rerun' })).toMatchObject(parked);
    expect(await send(db.handler(f.credit))).toMatchObject({ kind: 'processed' });
    await f.clear();
    expect(await send(retried)).toEqual({ kind: 'processed', attempt: 1 });
  },

  async 'keeps its warnings across a crash after the commit'({ db, send, library, ...f }) {
    const handle = db.handler<Body>(async (event, work) => {
      await f.credit(event, work);
      await library.raw(work.tx, 'select pg_advisory_lock(1)::text, pg_advisory_unlock(1)');
    });
    await f.crashAfterCommit(handle);

    expect(await send(handle)).toMatchObject({ kind: 'processed', warnings: ['changed-semantics'] });
  },
};

/** The rules for `work.tx`, without an ambient client. */
export function describeHandlerMeaning(servers: () => Servers, library: Library): void {
  describe(`a SQL handler on ${library.name}`, () => {
    it.each(Object.entries(CASES))('%s', (_title, test) =>
      withFixture({ servers: servers(), port: servers().port, entry, library }, test),
    );
  });
}
