/** Judges old events after the dedup window is raised, in an inbox with or without a window record. */
import { describe, expect, it } from 'vitest';
import { recordWindow } from '../../../lambda/adapters/dynamodb/window-record.ts';
import { days, type EpochMs, plus, toIso } from '../../../lambda/core/time.ts';
import { TABLES } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { credit } from '../../support/history/a-bad-release.ts';
import { T0 } from '../../support/manual-clock.ts';
import { type Application, CURRENT, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('windows');

const ledger = (source: object = {}): Application => ({
  sources({ defineSources, hmac }) {
    const provider = hmac({ ...SHOP, eventTime: { from: '$.at', unit: 'iso8601' } });
    return defineSources({ ledger: { provider, on: { paid: credit(1) }, ...source } });
  },
});
const payment = (id: string, at: EpochMs = T0) => ({ id, type: 'paid', at: toIso(at) });

async function anInbox() {
  const stack = await twoReleases({ ...ledger(), dedupWindowDays: 35 });
  const sweep = (window: number) => recordWindow(stack.stage.client, TABLES.inbox, window, stack.clock.now());
  return { ...stack, sweep };
}

/** The event `e1` was applied with this window. Two days later, the window is 35 days. */
async function afterDeployment(shape: string, dedupWindowDays: number) {
  const h = await open([shape, `${dedupWindowDays} days`], anInbox, async ({ on, sweep }, runtime) => {
    if (shape !== 'no-record') await sweep(dedupWindowDays);
    await on(runtime, { dedupWindowDays }).deliver('ledger', payment('e1'));
  });
  await h.passDays(2);
  await h.sweep(35);
  return h;
}

describe.each(shapes)('in the shape %s', (shape) => {
  it('a raise parks an event whose row has expired under the earlier window', async () => {
    const h = await afterDeployment(shape, 14);
    await h.passDays(18);

    await h.current.deliver('ledger', payment('e1'));

    expect([await h.balances(), h.parked()]).toMatchObject([{ e1: 1 }, [{ parked: { reason: 'expired' } }]]);
  });

  it('an unchanged window applies an old event that was missed', async () => {
    const h = await afterDeployment(shape, 35);

    await h.current.deliver('ledger', payment('missed', plus(T0, -days(30))));

    expect(await h.balances()).toEqual({ e1: 1, missed: 1 });
  });
});

it('a redrive keeps an event that was parked for preceding the cutover', async () => {
  const cutover = ledger({ parkBefore: toIso(T0) });
  const h = await open(
    ['record', 'before the cutover'],
    () => twoReleases(cutover),
    ({ on }, runtime) => on(runtime).deliver('ledger', payment('early', plus(T0, -days(1)))),
  );

  const outcomes = await h.json('dlq redrive --all');
  await h.on(CURRENT).work();

  expect([outcomes, h.parked()]).toMatchObject([[{ kind: 'before-cutover' }], [{ parked: { reason: 'expired' } }]]);
  expect(await h.balances()).toEqual({});
});
