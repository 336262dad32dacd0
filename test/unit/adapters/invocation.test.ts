import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { startInvocation } from '../../../lambda/adapters/system.ts';

describe('the abort signal of an invocation', () => {
  it('fires when less than a second is left', async () => {
    const invocation = startInvocation(1010);
    expect(invocation.signal.aborted).toBe(false);

    await once(invocation.signal, 'abort');

    expect(invocation.signal.reason).toEqual(new Error('the invocation ends in a second'));
  });

  it('is already aborted if it is first read in the last second', () => {
    expect(startInvocation(1000).signal.aborted).toBe(true);
  });

  it('is already aborted if it is first read after the invocation has ended', async () => {
    const invocation = startInvocation(10_000);

    await invocation.end();

    expect(invocation.signal.aborted).toBe(true);
  });
});

describe('the tasks that run just before the timeout', () => {
  it('delay the response until all have ended, and a cancelled one never starts', async () => {
    const invocation = startInvocation(800);
    const [started, slow] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const seen: string[] = [];
    invocation.beforeTimeout?.(async () => void seen.push('cancelled'))();
    invocation.beforeTimeout?.(() => slow.promise.then(() => void seen.push('slow')));
    invocation.beforeTimeout?.(async () => started.resolve());
    await started.promise;

    setImmediate(slow.resolve);
    await invocation.end();

    expect(seen).toEqual(['slow']);
  });

  it('do not delay the response beyond the timeout', async () => {
    const invocation = startInvocation(200);
    await new Promise<void>((start) => invocation.beforeTimeout?.(() => new Promise(() => start())));

    await expect(invocation.end()).resolves.toBeUndefined();
  });
});
