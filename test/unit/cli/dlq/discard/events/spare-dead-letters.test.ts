import { describe, expect, it } from 'vitest';
import { seconds } from '../../../../../../lambda/core/time.ts';
import { Permanent } from '../../../../../../lambda/oncehook.ts';
import { aLedger, credit } from '../../../../../support/history/a-bad-release.ts';
import { aParkedEvent, DISCARD } from '../../../../../support/history/a-parked-event.ts';
import { anOutage } from '../../../../../support/history/an-outage.ts';

describe.each([false, true])('dlq discard of another payload that a redrive has left (history off: %s)', (isOff) => {
  async function aRedrivenEvent(spares = 1) {
    const stack = await aParkedEvent({ isOff });
    for (let n = 0; n < spares; n += 1) {
      stack.putSpare(`{"other":${n}}`);
      stack.clock.advance(1000);
    }
    expect(await stack.json('dlq redrive --all --max 1')).toMatchObject([{ kind: 'redriven' }]);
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

  it('is not redriven while the first payload is being retried', async () => {
    const stack = await aRedrivenEvent();
    stack.route.error = new Error('down');
    await stack.workAll();
    stack.clock.advance(seconds(600));

    expect(await stack.json('dlq redrive --all')).toMatchObject([{ kind: 'again' }]);
  });

  it('stops the redrive with --stop-replays', async () => {
    const stack = await aRedrivenEvent();

    await stack.run(`${DISCARD} --stop-replays`);
    await stack.drain();

    expect(await stack.applied()).toEqual({});
  });

  it.each(['queued', 'failed'])('leaves the %s redrive of an event that had no row', async (state) => {
    const h = await aLedger({ isOff });
    h.release('good', { process: 'queued' });
    await h.pay('e1');
    await h.deliver('e1', 'paid', { attempt: 2 }, 'ledger');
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

  await stack.services.inbox.noteRedrive({ key: 'app#gone', claimToken: 'old' }, 'hash', stack.clock.now());

  expect(await stack.stage.items('inbox')).toEqual([]);
});
