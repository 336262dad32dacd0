import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { seconds } from '../../../../lambda/core/time.ts';
import { releaseSlot, takeSlot } from '../../../../lambda/extensions/postgres/route/slots.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  Reflect.deleteProperty(globalThis, Symbol.for('oncehook.runningRoutes'));
});

/** Requests slots by name, and lists those that were granted or refused. */
function aQueue() {
  const ended: string[] = [];
  return {
    ask: (name: string, limit = 1) =>
      void takeSlot(limit, seconds(3)).then((isTaken) => ended.push(isTaken ? name : `${name} refused`)),
    after: (ms: number) => vi.advanceTimersByTimeAsync(ms).then(() => ended),
  };
}

it('admits waiters in arrival order, ahead of a request that arrives as a slot is released', async () => {
  const { ask, after } = aQueue();
  for (const name of ['a', 'b', 'c']) ask(name);

  releaseSlot();
  ask('d');
  expect(await after(0)).toEqual(['a', 'b']);
  releaseSlot();
  releaseSlot();

  expect([await after(0), vi.getTimerCount()]).toEqual([['a', 'b', 'c', 'd'], 0]);
});

it('refuses a request when its wait ends, and does not give it a slot later', async () => {
  const { ask, after } = aQueue();
  ask('a');
  ask('b');

  expect(await after(2999)).toEqual(['a']);
  expect(await after(1)).toEqual(['a', 'b refused']);
  releaseSlot();
  ask('c');

  expect(await after(0)).toEqual(['a', 'b refused', 'c']);
});

it("applies each route's concurrency limit to the number of requests running in the entire process", async () => {
  const { ask, after } = aQueue();
  ask('a', 2);
  ask('b', 2);
  ask('small', 1);
  ask('c', 2);

  releaseSlot();
  releaseSlot();
  expect(await after(0)).toEqual(['a', 'b', 'c']);
  releaseSlot();

  expect(await after(0)).toEqual(['a', 'b', 'c', 'small']);
});
