import { describe, expect, it } from 'vitest';
import { days, hours } from '../../../../../lambda/core/time.ts';
import { Permanent } from '../../../../../lambda/oncehook.ts';
import { aBadRelease, aLedger, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';
import { EVENTS } from '../../../../support/receiver.ts';

const REPAIR = 'events repair tenfold --source ledger --release bad --yes';
const REPLAY = 'events replay --source ledger --release bad --reason again --yes';
const CLEAR = 'inbox clear repair:tenfold:ledger b1 --reason fixed --yes';

type Ledger = Awaited<ReturnType<typeof aLedger>>;

function purgeQueue(h: Ledger): void {
  for (const { id } of h.queues.messages(EVENTS)) h.queues.delete(EVENTS, id);
}

describe.each([
  ['repair', REPAIR, 1],
  ['replay', REPLAY, 11],
])('a repeated %s', (_name, line, balance) => {
  it('does not send again what waits for a rate limit, and counts it as unfinished', async () => {
    const h = await aBadRelease();
    h.release('paced', { ...TENFOLD, rateLimit: { perSecond: 1 / 3600 } });
    await h.run(line);
    await h.workAll();

    const { code, notes, printed } = await h.run(line);

    expect([code, printed.length, h.queues.messages(EVENTS).length]).toEqual([0, 1, 1]);
    expect((await h.run(line.replace(' --yes', ''))).printed).toEqual([]);
    expect(notes).toMatch(/1 unfinished.*Skipping 1 event: the \w+ is already queued/s);
  });

  it('sends again after 14 days, when SQS has deleted the message', async () => {
    const h = await aLedger();
    h.release('bad', { on: { paid: credit(10) } });
    await h.pay('b1');
    h.release('fixed', TENFOLD);
    await h.run(line);

    h.clock.advance(days(14) - 1);
    purgeQueue(h);
    await h.run(line);
    const before = h.queued().length;
    h.clock.advance(1);
    await h.run(line);

    expect([before, h.queued().length]).toEqual([0, 1]);
  });

  it('strands nothing if it was killed at any request, and sends only the messages in flight twice', async () => {
    let step = 0;
    for (let ended = 'killed'; ended === 'killed';) {
      const h = await aBadRelease();
      step += 1;

      ended = await h.runKilledAt(step, line);
      await h.run(line);
      await h.run(line);
      const { length } = h.queued();
      await h.workAll();

      expect(await h.balances(), `step ${step}`).toMatchObject({ b1: balance, b2: balance });
      expect(length, `step ${step}`).toBeLessThanOrEqual(line === REPAIR ? 4 : 3);
    }
    expect(step).toBeGreaterThan(9);
  });
});

describe('a repeated replay of one event', () => {
  it.each([
    ['is waiting', () => {}],
    ['was lost', purgeQueue],
  ])('applies it once more if the first message %s', async (_name, meanwhile) => {
    const h = await aBadRelease();
    await h.run(`${REPLAY} --limit 1`);
    meanwhile(h);

    await h.run('events replay b1 --reason again --yes');
    await h.workAll();

    expect(await h.balances()).toMatchObject({ b1: 11 });
  });

  it('sends it after a later clear, although the first replay was marked as sent', async () => {
    const h = await aBadRelease({ on: { paid: () => Promise.reject(new Error('down')) } });
    await h.run('events replay b1 --reason again --yes');
    await h.workAll();
    purgeQueue(h);
    h.clock.advance(hours(1));
    await h.run('inbox clear b1 --reason lost --yes');

    await h.run('events replay b1 --reason restored --yes');

    expect(h.queued()).toHaveLength(1);
  });
});

describe('two repair commands at once', () => {
  it('send each repair once, and say why one of them queued fewer than it showed', async () => {
    const h = await aBadRelease();

    const runs = await Promise.all([h.run(REPAIR), h.run(REPAIR)]);

    expect([runs.map(({ code }) => code), h.queued().length]).toEqual([[0, 0], 2]);
    expect(runs.map(({ notes }) => notes).join()).toContain('Changed after the preview, for example by another run');
  });
});

describe('a discarded repair', () => {
  const failing = { repairs: { tenfold: { paid: () => Promise.reject(new Permanent('a mistake')) } } };

  async function aDiscardedRepair(definition: Parameters<Ledger['release']>[1]) {
    const h = await aBadRelease();
    await h.run(`${REPAIR} --limit 1`);
    h.release('faulty', definition);
    await h.workAll();
    await h.run('dlq discard --all --reason wrong --yes');
    h.release('fixed', TENFOLD);
    return h;
  }

  it.each([
    ['has an inbox row', failing],
    ['has no inbox row', {}],
  ])('that %s runs once after inbox clear, and not before', async (_name, definition) => {
    const h = await aDiscardedRepair(definition);

    const { notes } = await h.run(REPAIR);
    await h.workAll();
    const before = await h.balances();
    const cleared = await h.run(CLEAR);
    await Promise.all([h.run(REPAIR), h.run(REPAIR)]);
    await h.workAll();

    expect(notes).toMatch(/the repair was discarded.*inbox clear repair:tenfold:ledger ID/);
    expect([before, cleared.code, await h.balances()]).toMatchObject([{ b1: 10 }, 0, { b1: 1, b2: 1 }]);
    expect(cleared.notes).not.toContain('dlq redrive');
    expect(await h.json('events show repair:tenfold:ledger b1')).toMatchObject([{ status: 'processed' }]);
  });

  it('stays discarded if it is discarded again after a clear, until the next clear', async () => {
    const h = await aDiscardedRepair({});
    await h.run(CLEAR);
    await h.run(`${REPAIR} --limit 1`);
    h.release('faulty');
    await h.workAll();
    await h.run('dlq discard --all --reason wrong --yes');
    h.release('fixed', TENFOLD);
    h.clock.advance(1000);

    const first = await h.run(REPAIR);
    await h.workAll();
    await h.run(CLEAR);
    const second = await h.run(REPAIR);

    expect([first.printed, second.printed]).toEqual([['ledger b2  repair queued'], ['ledger b1  repair queued']]);
  });

  it('runs after inbox clear if its record has expired, but is not deleted yet', async () => {
    const h = await aDiscardedRepair(failing);
    const record = await h.services.history?.read('repair:tenfold:ledger#b1');
    await h.services.history?.save(Object.assign({}, record, { expiresAt: 1 }));
    await h.run(CLEAR);

    await h.run(REPAIR);
    await h.workAll();

    expect(await h.balances()).toMatchObject({ b1: 1 });
  });
});

it('inbox clear lets a repair whose message was lost be sent again', async () => {
  const h = await aBadRelease();
  await h.run(REPAIR);
  purgeQueue(h);

  await h.run(CLEAR);
  await h.run(REPAIR);

  expect(h.queued()).toMatchObject([{ eventId: 'b1' }]);
});
