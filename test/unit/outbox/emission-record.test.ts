import { describe, expect, it } from 'vitest';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { aParkedReceipt } from '../../support/history/a-parked-receipt.ts';

describe('the emission record', () => {
  it('is absent until a replay, and then keeps the last emission of each message', async () => {
    const { record, replayTo, clock } = await aParkedReceipt();
    const emission = (to: string) => ({ atMs: clock.now(), bodyHash: sha256Hex(JSON.stringify({ to })) });
    expect(await record()).toBeUndefined();

    await replayTo('a', 'b');
    const second = emission('b');
    await replayTo('c');

    expect(await record()).toEqual({ at: toIso(clock.now()), messages: [emission('c'), second] });
  });

  it("has the first commit's time, and no hash, for a message that no replay has emitted", async () => {
    const { record, replayTo, clock } = await aParkedReceipt();
    const atMs = clock.now();

    await replayTo();

    expect(await record()).toEqual({ at: toIso(clock.now()), messages: [{ atMs }] });
  });
});
