import { expect } from 'vitest';
import { Permanent } from '../../../../lambda/core/handler/handler-errors.ts';
import { isPossiblyApplied } from '../../../../lambda/core/inbox/generation.ts';
import { days } from '../../../../lambda/core/time.ts';
import { PRUNE_BATCH } from '../../../../lambda/extensions/postgres/transaction/tables.ts';
import { lostResponse } from '../../protocol.ts';
import { type Body, type Cases, createGate, type Fixture, KEY, LEASE_MS } from '../fixture.ts';

/**
 * Freezes an attempt before its transaction until its lease has expired. The returned function resumes it, by default
 * with a clock that is still behind, so that only the database can stop it.
 */
async function freezeInPrepare(f: Fixture): Promise<(clock?: 'slow' | 'correct') => Promise<unknown>> {
  const gate = createGate();
  const frozenAt = f.clock.now();
  const outcome = f.send(f.instance().handler({ prepare: gate.pass, apply: f.credit }));
  await gate.reached;
  f.clock.advance(LEASE_MS);
  return async (clock = 'slow') => {
    const now = f.clock.now();
    if (clock === 'slow') f.clock.set(frozenAt);
    gate.open();
    return outcome.finally(() => f.clock.set(now));
  };
}

/** Parks an event that may duplicate one stored under an earlier ID rule. Returns the options that send it again. */
async function parkAmbiguous(f: Fixture) {
  await f.send(async () => {}, { id: 'old' });
  const earlierIds = [{ eventId: 'old', idRule: 2, onOtherBody: 'ambiguous', shared: 'collision' }] as const;
  const ambiguous = { event: { idRule: 3, earlierIds } };
  expect(await f.send(f.db.handler(f.credit), ambiguous)).toMatchObject({ reason: 'ambiguous-id' });
  return ambiguous;
}

export const RECOVERY_CASES = {
  async 'sends the stored messages and result after a crash, without running the handler'(f) {
    const result = { large: 2n ** 70n, bytes: Buffer.of(0, 255), base64: 'text\0' };
    let prepared = 0;
    const handle = f.db.handler<Body>({
      prepare: () => prepared++,
      apply: (event, work) => f.credit(event, work).then(() => result),
    });
    await f.crashAfterCommit(handle);

    expect(await f.send(handle)).toMatchObject({ kind: 'processed' });
    expect([prepared, await f.balance(), await f.payloads()]).toEqual([1, 10, ['evt_1']]);
    expect((await f.stage.items('inbox'))[0]?.['result']).toEqual({ ...result, bytes: Uint8Array.of(0, 255) });
  },

  async 'finishes an applied event whose attempts are used up'(f) {
    await f.crashAfterCommit(f.db.handler(f.credit));
    await f.crashAfterCommit(f.db.handler(f.credit));

    expect(await f.send(f.db.handler(f.credit))).toEqual({ kind: 'processed', attempt: 3 });
  },

  async 'finishes an ambiguous event that a forced redrive applied'(f) {
    const ambiguous = await parkAmbiguous(f);
    await f.crashAfterCommit(f.db.handler(f.credit), { ...ambiguous, accepted: ['ambiguous-id'] });

    expect(await f.send(f.db.handler(f.credit), ambiguous)).toMatchObject({ kind: 'processed' });
    expect([await f.balance(), await f.payloads()]).toEqual([10, ['evt_1']]);
  },

  async 'keeps an event ambiguous across a database outage'(f) {
    const ambiguous = await parkAmbiguous(f);
    f.proxy.mode = 'reset';
    expect(await f.send(f.instance().handler(f.credit), ambiguous)).toMatchObject({ kind: 'retry-later' });
    f.proxy.mode = 'up';

    // Send the event without its earlier IDs, as happens after `legacyIds: false` is set.
    expect(await f.send(f.db.handler(f.credit))).toMatchObject({ reason: 'ambiguous-id' });
    expect(await f.balance()).toBe(0);
  },

  async 'keeps an event ambiguous when its claim uses up the invocation'(f) {
    const ambiguous = await parkAmbiguous(f);
    f.stage.intercept(({ name }) => void (name === 'UpdateItemCommand' && f.clock.advance(LEASE_MS)));
    await f.send(f.db.handler(f.credit), ambiguous);
    f.stage.intercept(undefined);

    expect(await f.send(f.db.handler(f.credit))).toMatchObject({ reason: 'ambiguous-id' });
    expect(await f.balance()).toBe(0);
  },

  async 'applies once when the COMMIT response is lost'(f) {
    f.proxy.dropsCommitResponse = () => true;
    expect(await f.send(f.db.handler(f.credit))).toMatchObject({ kind: 'retry-later' });
    expect(await f.balance()).toBe(10);
    f.proxy.dropsCommitResponse = () => false;

    expect(await f.send(f.db.handler(f.credit))).toEqual({ kind: 'processed', attempt: 1 });
    expect([await f.balance(), await f.payloads()]).toEqual([10, ['evt_1']]);
  },

  async 'uses no attempt when the DynamoDB commit fails'(f) {
    f.stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { before: lostResponse() } : undefined));
    await f.send(f.db.handler(f.credit));
    f.stage.intercept(undefined);

    expect(await f.send(f.db.handler(f.credit))).toEqual({ kind: 'processed', attempt: 1 });
    expect(await f.balance()).toBe(10);
  },

  async 'replays an applied event after inbox clear'(f) {
    await f.send(f.db.handler(f.credit));
    await f.sql('update accounts set balance = 0');
    await f.clear();

    await f.send(f.db.handler(f.credit));

    expect(await f.balance()).toBe(10);
  },

  async 'does not repeat an unfinished event after inbox clear'(f) {
    await f.crashAfterCommit(f.db.handler(f.credit));
    await f.clear();

    await f.send(f.db.handler(f.credit));

    expect([await f.balance(), await f.payloads()]).toEqual([10, ['evt_1']]);
  },

  async 'treats an ID that returns after the dedup window as a new event'(f) {
    await f.send(f.db.handler(f.credit));
    f.clock.advance(days(15));

    await f.send(f.db.handler(async (_event, work) => work.emit('receipt', 'new')));

    expect(await f.payloads()).toEqual(['new']);
  },

  async 'stops a frozen attempt after its successor applied the event'(f) {
    const thaw = await freezeInPrepare(f);
    await f.send(f.db.handler(f.credit));

    await thaw();

    expect(await f.balance()).toBe(10);
  },

  async 'stops a replay at a record of a higher generation'(f) {
    await f.sql(`insert into oncehook.oncehook_events values ('${KEY}', 9e15, null, now(), '{"messages":[]}')`);
    expect(await f.send(f.db.handler(f.credit))).toMatchObject({ kind: 'processed' });
    await f.clear();

    expect(await f.send(f.db.handler(f.credit))).toMatchObject({ error: { name: 'NewerRecord' } });
    expect(await f.balance()).toBe(0);
  },

  async 'stops a frozen attempt after its event was parked'(f) {
    const thaw = await freezeInPrepare(f);
    await f.send(f.db.handler(() => Promise.reject(new Permanent('rejected'))));

    await thaw('correct');

    expect(await f.balance()).toBe(0);
    expect(await f.store.read(KEY).then((row) => row && isPossiblyApplied(row))).toBe(false);
  },

  async 'does not commit after its lease'(f) {
    await f.send(f.db.handler<Body>((event, work) => f.credit(event, work).then(() => f.clock.advance(LEASE_MS))));

    expect(await f.balance()).toBe(0);
  },

  async 'looks for the record before parking'(f) {
    const thaw = await freezeInPrepare(f);
    const prepare = () => thaw().then(() => Promise.reject(new Permanent('already paid')));

    expect(await f.send(f.db.handler({ prepare, apply: f.credit }))).toMatchObject({ kind: 'processed' });
    expect([f.parked, await f.payloads()]).toEqual([[], ['evt_1']]);
  },

  async 'is not blocked by a frozen transaction'(f) {
    const gate = createGate();
    const frozen = f.send(
      f.db.handler<Body>((event, work) => f.credit(event, work).then(gate.pass)),
      { remainingMs: 2000 },
    );
    await Promise.race([gate.reached, frozen]);
    // Silence the proxy, because a frozen process leaves its connection open.
    f.proxy.silence();
    f.clock.advance(LEASE_MS);

    expect(await f.send(f.instance().handler(f.credit), { remainingMs: 7000 })).toMatchObject({ kind: 'processed' });
    gate.open();
    await frozen;
    expect(await f.balance()).toBe(10);
  },

  async 'locks a record against replays while deciding whether to prune it'(f) {
    await f.send(f.db.handler(f.credit));
    await f.sql('update oncehook.oncehook_events set expires_at = to_timestamp(0)');
    let unlocked: Promise<unknown> | undefined;
    f.stage.intercept(({ name }) => {
      if (name !== 'GetItemCommand') return undefined;
      unlocked = f.sql('select key from oncehook.oncehook_events for update skip locked');
      return { wait: unlocked.then(() => {}) };
    });

    await f.send(f.instance().handler(f.credit), { id: 'next' });

    expect(await unlocked).toEqual([{ key: 'bazaar#next' }]);
  },

  async 'prunes expired records in batches, except those of unfinished events'(f) {
    const handle = f.db.handler(f.credit);
    const keys = async () => (await f.sql('select key from oncehook.oncehook_events order by 1')).map(({ key }) => key);
    await f.crashAfterCommit(handle);
    await f.send(
      f.db.handler(async (_event, work) => work.alsoOnce('name')),
      { id: 'finished' },
    );
    await f.sql(
      `insert into oncehook.oncehook_events select n, 1, 'epoch' from generate_series(1, ${PRUNE_BATCH + 1}) n`,
    );
    f.clock.advance(days(15));

    await f.send(handle, { id: 'x' });
    expect(await keys()).toHaveLength(4);
    f.clock.advance(LEASE_MS);
    await f.send(handle, { id: 'y' });

    expect(await keys()).toEqual([KEY, 'bazaar#x', 'bazaar#y']);
    expect(await f.sql('select key from oncehook.oncehook_names')).toEqual([]);
    expect(await f.send(handle)).toMatchObject({ kind: 'processed' });
    expect(await f.balance()).toBe(30);
  },

  async 'empties the record of an event without a time after the dedup window, once the event is finished'(f) {
    const handle = f.db.handler(f.credit);
    const emptied = async () =>
      (await f.sql(`select key from oncehook.oncehook_events where output = '{"messages":[]}' order by 1`)).map(
        ({ key }) => key,
      );
    const event = { isUndated: true } as const;
    await f.crashAfterCommit(handle, { event });
    await f.send(handle, { id: 'finished', event });
    f.clock.advance(days(13));
    await f.send(handle, { id: 'x' });
    expect(await emptied()).toEqual([]);

    f.clock.advance(days(2));
    await f.send(handle, { id: 'y' });
    expect(await emptied()).toEqual(['bazaar#finished']);
    await f.send(handle, { event });
    f.clock.advance(days(2));
    await f.send(handle, { id: 'z' });

    expect([await emptied(), await f.balance(), (await f.payloads()).length]).toEqual([
      [KEY, 'bazaar#finished'],
      50,
      5,
    ]);
  },

  async 'keeps a record whose inbox row is unreadable, and prunes the others'(f) {
    await f.sql("insert into oncehook.oncehook_events values ('unreadable', 1, 'epoch'), ('gone', 1, 'epoch')");
    await f.stage.put('inbox', { id: 'unreadable', v: 99 });

    await f.send(f.db.handler(f.credit));

    expect(await f.sql('select key from oncehook.oncehook_events order by 1')).toEqual([
      { key: KEY },
      { key: 'unreadable' },
    ]);
  },
} satisfies Cases;
