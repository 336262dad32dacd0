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

  it('is already aborted if it is first read after the invocation has ended', () => {
    const invocation = startInvocation(10_000);

    invocation.end();

    expect(invocation.signal.aborted).toBe(true);
  });
});
