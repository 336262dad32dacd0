import { describe, expect, it } from 'vitest';
import { epochMs, seconds } from '../../../../../../lambda/core/time.ts';
import { Permanent } from '../../../../../../lambda/oncehook.ts';
import { aLedger, credit } from '../../../../../support/history/a-bad-release.ts';
import { aParkedEvent, DISCARD } from '../../../../../support/history/a-parked-event.ts';
import { anOutage } from '../../../../../support/history/an-outage.ts';

describe.each([false, true])('dlq discard of a duplicate that a redrive has left (history off: %s)', (isOff) => {
  async function aRedrivenEvent(spares = 1) {
    const stack = await aParkedEvent({ isOff });
    for (let n = 0; n < spares; n += 1) {
      stack.putSpare();
      stack.clock.advance(1000);
    }
    expect((await stack.run('dlq redrive --all')).code).toBe(2);
    return stack;
  }

  it.each(['queued', 'failed', 'running'])('leaves the redrive that is %s, and says so', async (state) => {
    const stack = await aRedrivenEvent(2);
    const results: unknown[] = [];
    const discard = async () => void results.push(await stack.run(DISCARD));
    if (state === 'failed') {
      stack.route.error = new Error('down');
      await stack.workAll();
      stack.route.error = undefined;
    }

    if (state === 'running') stack.route.during = discard;
    else await discard();
    await stack.drain();

    const notes = expect.stringMatching(/add --stop-replays.*redrive was not stopped/s);
    expect(results).toMatchObject([{ code: 0, notes }]);
    expect([await stack.applied(), stack.parked()]).toEqual([{ e1: 1 }, []]);
  });

  it('leaves the redrive after another run that did not reach the duplicate', async () => {
    const stack = await aRedrivenEvent(2);
    await stack.run('dlq redrive --all --max 1');

    await stack.run(DISCARD);
    await stack.drain();

    expect(await stack.applied()).toEqual({ e1: 1 });
  });

  it.each(['--stop-replays', 'a later dead letter'])('stops the redrive with %s', async (how) => {
    const stack = await aRedrivenEvent();
    if (how !== '--stop-replays') stack.putSpare();

    await stack.run(how === '--stop-replays' ? `${DISCARD} ${how}` : DISCARD);
    await stack.drain();

    expect(await stack.applied()).toEqual({});
  });

  it.each(['queued', 'failed'])('leaves the %s redrive of an event that had no row', async (state) => {
    const h = await aLedger({ isOff });
    h.release('good', { process: 'queued' });
    await h.pay('e1', 'e1');
    h.release('bad', { on: { other: credit(1) } });
    await h.workAll();
    h.clock.advance(1000);
    h.release('down', { on: { paid: () => Promise.reject(new Error('down')) } });
    expect(await h.json('dlq list')).toMatchObject([{ reason: 'no-handler' }, { reason: 'no-handler' }]);
    expect((await h.run('dlq redrive --all')).code).toBe(2);
    if (state === 'failed') await h.workAll();
    h.release('fixed');

    const { code, notes } = await h.run(DISCARD);
    h.clock.advance(seconds(3600));
    await h.workAll();

    expect([code, await h.balances(), h.parked()]).toEqual([0, { e1: 1 }, []]);
    expect(notes).toContain('not stopped');
  });

  it('is final once the event has been parked again', async () => {
    const stack = await aRedrivenEvent();
    stack.route.error = new Permanent('no such plan');
    await stack.workAll();

    expect((await stack.run(DISCARD)).notes).not.toContain('not stopped');
    expect(await stack.row('e1')).toMatchObject({ discard: { isCurrent: true } });
  });
});

it("noting a redrive's payload does not recreate a row that has expired", async () => {
  const stack = await anOutage();

  await stack.services.inbox.noteRedrive({ key: 'app#gone', claimToken: 'old' }, 'hash');

  expect(await stack.stage.items('inbox')).toEqual([]);
});

it('noting spare dead letters keeps the latest time, whatever their order', async () => {
  const stack = await aParkedEvent();
  await stack.run('dlq redrive --all');

  for (const sentAt of [2000, 1000]) await stack.services.inbox.noteSpare('app#e1', epochMs(sentAt));

  expect((await stack.row('e1')).lastRedrive?.sparesUpTo).toBe(2000);
});
