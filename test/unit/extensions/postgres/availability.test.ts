import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { secretCache } from '../../../../lambda/core/secret-cache.ts';
import { epochMs, plus } from '../../../../lambda/core/time.ts';
import { createConnection } from '../../../../lambda/extensions/postgres/transaction/connection.ts';
import { transact } from '../../../../lambda/extensions/postgres/transaction/retry.ts';
import type { Database } from '../../../../lambda/postgres.ts';

beforeEach(
  () => void vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] }),
);
afterEach(() => void vi.useRealTimers());

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
const clock = { now: () => epochMs(Date.now()), sleep };

/** Returns a function that runs one transaction on an instance whose connections take as long as `connect`. */
function instanceWith(connect: () => Promise<unknown>) {
  const database: Database<unknown> = { transaction: (run) => connect().then(() => run({}, async () => [])) };
  const connection = createConnection(() => database, { schema: 'oncehook', isolation: undefined });
  const deps = { connection, clock, chance: { token: () => '', random: () => 0.5 } };
  return (work: () => Promise<void> = async () => {}): Promise<string> =>
    transact(deps, plus(clock.now(), 120_000), () =>
      work().then(() => ({ end: 'commit', value: 'committed' }) as const),
    ).catch((error) => error.message);
}

/** Advances time until `running` settles. Returns its value and duration. */
async function timed<T>(running: Promise<T>): Promise<[T, number]> {
  const startedAt = Date.now();
  while (await Promise.race([running.then(() => false), setImmediate(true)])) await vi.advanceTimersByTimeAsync(100);
  return [await running, Date.now() - startedAt];
}

const TIMED_OUT = expect.stringContaining('timed out');

it('gives an unresponsive database 2 s to connect, fails fast for the next 5 s, and then gives it 5 s to connect', async () => {
  const run = instanceWith(() => new Promise(() => {}));

  expect(await timed(run())).toEqual([TIMED_OUT, 2000]);
  await vi.advanceTimersByTimeAsync(4999);
  expect(await timed(run())).toEqual([TIMED_OUT, 0]);
  await vi.advanceTimersByTimeAsync(1);
  expect(await timed(run())).toEqual([TIMED_OUT, 5000]);
});

it.each([1900, 3000, 8000, 15_000, 29_000])('eventually commits if opening each connection takes %i ms', async (ms) => {
  const run = instanceWith(() => sleep(ms));
  const work = vi.fn(async () => {});

  for (let tries = 0; tries < 5 && (await timed(run(work)))[0] !== 'committed'; tries += 1)
    await vi.advanceTimersByTimeAsync(5000);
  await vi.advanceTimersByTimeAsync(60_000);

  // The connections of the timed-out attempts have opened by now, and must not have run the work.
  expect(work).toHaveBeenCalledTimes(1);
  expect(await timed(run())).toEqual(['committed', ms]);
});

it('does not time out while waiting for a connection that another transaction of the same instance holds', async () => {
  const released = sleep(20_000);
  const connects = [Promise.resolve(), released];
  const run = instanceWith(() => connects.shift() ?? Promise.reject(new Error('reconnected')));

  expect(await timed(Promise.all([run(() => released), run()]))).toEqual([['committed', 'committed'], 20_000]);
});

it('stops connecting to a database after three refused tries, and reports the same reason for later ones', async () => {
  const connect = vi.fn(() => Promise.reject(new Error('refused')));
  const run = instanceWith(connect);

  for (let n = 0; n < 10; n += 1) expect(await run()).toContain('(refused)');

  expect(connect).toHaveBeenCalledTimes(2 * 3);
});

it('rereads secrets and commits when a dead connection is followed by a rejected password', async () => {
  secretCache().set('db', { until: Number.POSITIVE_INFINITY, value: Promise.resolve('old') });
  let connects = 0;
  const run = instanceWith(async () => {
    if (++connects === 1) throw new Error('Connection terminated');
    if (secretCache().has('db')) throw Object.assign(new Error('rejected'), { severity: 'FATAL', code: '28P01' });
  });

  expect(await run()).toBe('committed');
});

it('does not quote a secret that is not JSON', async () => {
  expect(await instanceWith(async () => JSON.parse('hunter2'))()).toBe(
    'The connection settings could not be parsed. Check that the secret is JSON.',
  );
});
