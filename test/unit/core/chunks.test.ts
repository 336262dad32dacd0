import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { chunksOf, mapConcurrently } from '../../../lambda/core/chunks.ts';

it.each([
  ['', []],
  ['ab', ['ab']],
  ['abc', ['ab', 'c']],
])('splits "%s" into the chunks %j', (letters, chunks) => {
  expect(Array.from(chunksOf([...letters], 2), (chunk) => chunk.join(''))).toEqual(chunks);
});

/** Starts three calls, two at a time. Each ends when the test settles it. */
function threeCalls() {
  const calls = new Map<string, PromiseWithResolvers<string>>();
  const results = mapConcurrently(['a', 'b', 'c'], 2, (item) => {
    const call = Promise.withResolvers<string>();
    calls.set(item, call);
    return call.promise;
  });
  return { calls, results };
}

it("starts a call only when another has ended, and returns the results in the items' order", async () => {
  const { calls, results } = threeCalls();
  await setImmediate();
  expect([...calls.keys()]).toEqual(['a', 'b']);

  for (const item of ['b', 'c', 'a']) {
    calls.get(item)?.resolve(item.toUpperCase());
    await setImmediate();
  }

  expect(await results).toEqual(['A', 'B', 'C']);
});

it('starts no call after a failure', async () => {
  const { calls, results } = threeCalls();

  calls.get('a')?.reject(new Error('down'));
  await expect(results).rejects.toThrow('down');
  calls.get('b')?.resolve('B');
  await setImmediate();

  expect([...calls.keys()]).toEqual(['a', 'b']);
});
