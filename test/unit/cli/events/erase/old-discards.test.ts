/** No data outlasts the history record through which an erasure finds it. */
import { describe, expect, it } from 'vitest';
import { hours } from '../../../../../lambda/core/time.ts';
import type { Handler } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { ANN } from '../../../../support/history/a-buyer.ts';
import { anAddressee, PAID, STREET } from '../../../../support/history/an-addressee.ts';
import { loadBundle, loadEarlierRuntime } from '../../../../support/releases/bundles.ts';
import { CURRENT } from '../../../../support/releases/two-releases.ts';
import { erase } from './an-erasure.ts';

type Shop = Awaited<ReturnType<typeof anAddressee>>;

const UNTAGGED = { tags: () => [] };
const MINUTES = hours(0.1);

async function discarded(stage: 'paid' | 'receipt', definition = {}, historyDays?: number) {
  const h = await anAddressee(definition, historyDays);
  await h.park(stage);
  await h.discard(stage);
  return h;
}

/** Has the provider resend the payment. */
const resend = (h: Shop, release = h.current) => release.deliver('ledger', PAID).then(() => release.pass(MINUTES));

const redrive = (h: Shop, flags = '', release = h.current) =>
  release.run(`dlq redrive --id e1 --process-expired --yes ${flags}`.trim()).then(() => release.pass(MINUTES));

describe.each([
  ['event', 'paid', {}, `--tag cus_ann`],
  ['event', 'paid', {}, `--payload-value ${ANN}`],
  ['message', 'receipt', {}, `--tag cus_ann`],
  ['message', 'receipt', UNTAGGED, `--payload-value ${ANN}`],
] as const)("a discarded %s's postal address (%#)", (_name, stage, definition, selection) => {
  it.each([20, 35])(`is gone after %i days and an erasure by ${selection}`, async (days) => {
    const h = await discarded(stage, definition);
    await h.wait(days);

    expect([(await h.run(erase(selection))).code, await h.placesOf(STREET)]).toEqual([0, []]);
  });

  it.each([1, 5, 13, 25])('is gone after an erasure %i hours after day 30, whenever the cleanup ran', async (late) => {
    const h = await discarded(stage, definition);
    await h.wait(29);
    await h.passDays(23 / 24);
    await h.wait((late + 1) / 24 - 0.001, 1 / 24);

    expect([(await h.run(erase(selection))).code, await h.placesOf(STREET)]).toEqual([0, []]);
  });
});

it('a message of an untagged event is erased by value after 20 parked days, with 14 days of history', async () => {
  const h = await anAddressee(UNTAGGED, 14);
  await h.park('receipt');
  await h.wait(20);

  expect([(await h.run(erase(`--payload-value ${ANN}`))).code, await h.placesOf(STREET)]).toEqual([0, []]);
});

it("clearing a discard removes its error's text, and the resend still applies", async () => {
  const h = await discarded('paid');
  await h.run('inbox clear ledger e1 --reason undo --yes');
  await h.wait(32, 4);

  expect([(await h.run(erase('--tag cus_ann'))).code, await h.placesOf(STREET)]).toEqual([0, []]);
  await resend(h);
  expect(await h.balances()).toEqual({ e1: 1 });
});

it('a failed event that its provider has stopped retrying is erased after 40 days', async () => {
  const h = await anAddressee({ onFailure: 'ask-provider' });
  h.code.down = ['paid'];
  await resend(h);
  await h.wait(40, 4);

  expect([(await h.run(erase('--tag cus_ann'))).code, await h.placesOf(STREET)]).toEqual([0, []]);
});

describe.each([
  ['paid', 0],
  ['paid', 40],
  ['receipt', 0],
] as const)('an event that is erased while parked at the stage %s, and discarded %i days later,', (stage, days) => {
  async function erasedAndDiscarded() {
    const h = await anAddressee();
    await h.park(stage);
    await h.run(erase('ledger e1', ''));
    await h.wait(days, 4);
    await h.discard(stage);
    return h;
  }

  it('is found by its tag', async () => {
    const h = await erasedAndDiscarded();

    expect([(await h.run(erase('--tag cus_ann'))).code, await h.placesOf(STREET)]).toEqual([0, []]);
  });

  it('is named by an erasure by value, until it is erased by its ID', async () => {
    const h = await erasedAndDiscarded();
    const byValue = () => h.run(erase(`--payload-value ${ANN}`));

    expect(await byValue()).toMatchObject({ code: 2, notes: expect.stringContaining('Could not search ledger e1') });
    await h.run(erase('ledger e1'));
    expect([(await byValue()).code, await h.placesOf(STREET)]).toEqual([0, []]);
  });
});

describe.each(['paid', 'receipt'] as const)('the discard at the stage %s', (stage) => {
  it('keeps its steps and its payload for 30 days', async () => {
    const h = await discarded(stage);

    await h.wait(29.75, 0.25);

    expect(await h.placesOf(STREET)).toContain(TABLES.inbox);
    expect(await h.json('events list --tag cus_ann')).toMatchObject([{ payload: 'stored' }]);
  });

  it('costs the cleanup no request after 36 days, and only `inbox list --all` still shows it', async () => {
    const h = await discarded(stage);
    await h.wait(36);
    const before = h.stage.calls.length;

    await h.wait(1);

    expect(h.stage.calls.slice(before).filter(({ input }) => JSON.stringify(input).includes('ledger#e1'))).toEqual([]);
    expect([await h.json('events list'), await h.json('inbox list'), await h.placesOf(STREET)]).toEqual([[], [], []]);
    expect((await h.run('inbox list --all --yes')).printed.join()).toContain('discarded');
  });

  it('stays whole if its source has no history', async () => {
    const h = await discarded(stage, { history: false, tags: undefined });

    await h.wait(40);

    expect(JSON.stringify(await h.items(TABLES.inbox))).toContain(`${STREET} is unknown`);
  });
});

describe('undoing the discard of an event', () => {
  const APPLIED = [['contact', 'render', 'mail'], { e1: 1 }];

  it.each([
    ['with history', {}],
    ['without history', { history: false, tags: undefined }],
  ])('repeats no step after a resend on day 28 and a redrive on day 32, %s', async (_name, definition) => {
    const h = await discarded('paid', definition);
    await h.wait(28);
    await resend(h);
    await h.wait(4);

    await redrive(h);

    expect([h.code.calls, await h.balances()]).toEqual(APPLIED);
  });

  it.each([
    ['90 days of history', {}],
    ['no history', { history: false, tags: undefined }],
  ])('repeats no step on day 40, with %s', async (_name, definition) => {
    const h = await discarded('paid', definition, 90);
    await h.wait(40);

    await resend(h);
    await redrive(h);

    expect([h.code.calls, await h.balances()]).toEqual(APPLIED);
  });

  it.each(['current', 'previous'])(
    'after its steps are forgotten, the %s release repeats them only with --process-unconfirmed',
    async (name) => {
      const h = await discarded('paid');
      await h.wait(40);
      const release = name === 'current' ? h.current : h.on(loadBundle('runtime'));

      await resend(h, release);
      await redrive(h, '', release);
      expect([h.code.calls, await h.balances()]).toEqual([['contact'], {}]);

      await redrive(h, '--process-unconfirmed', release);
      expect([h.code.calls, await h.balances()]).toEqual([['contact', 'contact', 'render', 'mail'], { e1: 1 }]);
    },
  );

  it('keeps the steps if the redrive starts while the cleanup is about to forget them', async () => {
    const h = await discarded('paid');
    await h.wait(29);
    h.code.down = ['paid'];
    let undoing: Promise<void> | undefined;
    h.stage.intercept(({ input }) => {
      if (undoing !== undefined || !JSON.stringify(input).includes('a call may have acted')) return undefined;
      undoing = Promise.resolve().then(() => resend(h).then(() => redrive(h)));
      return { wait: undoing };
    });
    await h.wait(1.5, 1.5);
    h.code.down = [];

    await redrive(h);

    expect([undoing !== undefined, h.code.calls, await h.balances()]).toEqual([true, ...APPLIED]);
  });
});

it("both releases' cleanups, in turn, leave a parked message that is mailed once, and forget an old discard", async () => {
  const h = await discarded('paid');
  h.code.broken = ['receipt'];
  await h.current.deliver('ledger', { ...PAID, id: 'e2' }).then(() => h.current.pass(MINUTES));
  h.code.broken = [];
  for (let day = 0; day < 40; day += 1) {
    h.deployWorker((day % 2 === 0 ? loadBundle('runtime') : CURRENT).createWorkFunction);
    await h.wait(1);
  }

  await h.current.run('dlq redrive --queue outbox --all --process-expired --yes');
  await h.on(loadBundle('runtime')).pass(MINUTES);

  expect([h.code.calls, await h.placesOf(STREET)]).toEqual([['contact', 'contact', 'render', 'mail'], []]);
});

it('a failed event whose record an earlier release let expire is erased by its ID', async () => {
  const h = await anAddressee({ onFailure: 'ask-provider' });
  h.code.down = ['paid'];
  await resend(h);
  h.deployWorker(loadEarlierRuntime('0.26.0').createWorkFunction);
  await h.wait(40, 4);
  expect(await h.placesOf(STREET)).toEqual([TABLES.inbox]);

  expect([(await h.run(erase('ledger e1'))).code, await h.placesOf(STREET)]).toEqual([0, []]);
});

it('keeps the payload for 30 days after the discard of a message that has had no attempt', async () => {
  const h = await anAddressee({}, 14);
  await h.current.deliver('ledger', PAID).then(h.dispatch);
  await h.run('events park --messages ledger e1 --reason wrong --yes');
  await h.discard('receipt');

  await h.wait(29);

  expect(await h.json('events list --tag cus_ann')).toMatchObject([{ payload: 'stored' }]);
});

describe('`inbox clear` removes the text of an error that no record would find later', () => {
  const clear = (h: Shop) => h.run('inbox clear ledger e1 --reason again --yes');

  it('from a failed event that its provider does not retry', async () => {
    const h = await anAddressee({ onFailure: 'ask-provider' });
    h.code.down = ['paid'];
    await h.current.deliver('ledger', PAID);

    await clear(h).then(() => h.wait(32));

    expect(await h.placesOf(STREET)).toEqual([]);
  });

  it('from a parked event, whose dead letter is then discarded', async () => {
    const h = await anAddressee();
    await h.park('paid');

    await clear(h).then(() => h.discard('paid'));
    await h.wait(36);

    expect(await h.placesOf(STREET)).toEqual([]);
  });

  it('from a parked message, which is then shown without it', async () => {
    const h = await anAddressee();
    await h.park('receipt');

    await h.run('inbox clear ledger#e1#1 --reason again --yes');
    await h.wait(36);

    expect(await h.placesOf(STREET)).toEqual([]);
    expect((await h.run('inbox show ledger#e1#1')).printed.join('\n')).toMatch(/last error +Permanent \(no message\)/);
  });
});

it('a clear keeps the advice on a call that may have acted, which has no data of a customer', async () => {
  const paid: Handler = async (_event, work) => {
    await work.step('pay', async () => ({ data: null, error: { statusCode: 500, message: `no ${STREET}` } }));
  };
  const h = await anAddressee({ on: { paid } });
  await resend(h);

  await h.run('inbox clear ledger e1 --reason again --yes');
  expect(JSON.stringify(await h.services.inbox.read('ledger#e1'))).not.toContain(STREET);

  await resend(h);
  expect((await h.services.inbox.read('ledger#e1'))?.lastError?.message).toMatch(
    /^step pay returned status 500.*#failedcall$/,
  );
});
