/** Replays, discards and ties while both releases run. Each stage of a story is taken by either release. */
import { describe, expect, it } from 'vitest';
import { days, hours, toIso } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { addTo, twoReleases } from '../../support/releases/two-releases.ts';

const RELEASES = ['previous', 'current'] as const;
const MIXES = RELEASES.flatMap((cli) =>
  RELEASES.flatMap((first) => RELEASES.map((second) => ({ cli, first, second }))),
);
const MINUTES = hours(0.1);

async function aShop() {
  const code = { isDown: false, calls: 0 };
  const paid: Handler = async ({ id }, work) => {
    await work.step('pay', async () => ++code.calls);
    if (code.isDown) throw new Error('down');
    work.write(addTo(id, 1));
    work.emit('receipt', { to: id });
  };
  const order = { resource: () => 'plan', sequence: () => 1_800_000_000 };
  const stack = await twoReleases({
    sources: ({ defineSources, hmac }) =>
      defineSources({
        ledger: {
          provider: hmac({ ...SHOP, eventTime: { from: '$.at', unit: 'iso8601' } }),
          retryFor: hours(20),
          on: { paid, edited: { handle: paid, order } },
        },
      }),
  });
  const at = toIso(stack.clock.now());
  return {
    ...stack,
    code,
    async send(release: (typeof RELEASES)[number], id = 'e1', type = 'paid'): Promise<void> {
      stack.clock.advance(1000);
      await stack[release].deliver('ledger', { id, type, at });
      await stack[release].pass(MINUTES);
    },
  };
}

describe.each(MIXES)('with the $cli CLI, the $first functions and then the $second ones,', ({ cli, first, second }) => {
  it('a replay at the end of the dedup window mails no second receipt', async () => {
    const h = await aShop();
    await h.send(first);
    h.clock.advance(days(13));
    h.code.isDown = true;
    await h[cli].run('events replay ledger e1 --reason test --yes');
    await h[first].pass(MINUTES);

    h.clock.advance(days(2));
    h.code.isDown = false;
    await h[second].pass(hours(1));
    await h.current.run('dlq redrive --all --process-expired --yes');
    await h.current.pass(hours(1));

    expect([await h.balances(), h.api.mailed]).toEqual([{ e1: 2 }, ['e1']]);
  });

  it.each([
    ['a discarded event', false],
    ['an event whose replay was discarded', true],
  ])('the resends of %s and their redrive apply it once', async (_name, wasApplied) => {
    const h = await aShop();
    if (wasApplied) await h.send(first);
    h.code.isDown = true;
    await (wasApplied ? h[cli].run('events replay ledger e1 --reason test --yes') : h.send(first));
    await h[first].pass(MINUTES);
    await h[cli].run('events park ledger e1 --reason test --yes');
    expect(await h[cli].run('dlq discard --id e1 --reason test --yes')).toBe(0);
    h.code.isDown = false;

    for (const release of [first, second]) await h.send(release);
    await h[cli].run('dlq redrive --id e1 --yes');
    await h[second].pass(hours(1));

    expect([await h.balances(), h.api.mailed, h.code.calls]).toEqual([{ e1: 1 }, ['e1'], wasApplied ? 2 : 1]);
  });

  it('a decided tie that fails and is resent is applied once', async () => {
    const h = await aShop();
    for (const id of ['e1', 'e2']) await h.send(first, id, 'edited');
    h.code.isDown = true;
    await h[cli].run('dlq redrive --id e2 --process-ambiguous --yes');
    await h[first].pass(MINUTES);
    h.code.isDown = false;

    await h.send(second, 'e2', 'edited');
    await h[second].pass(hours(2));
    await h.current.run('dlq redrive --id e2 --process-ambiguous --yes');
    await h.current.pass(MINUTES);

    expect([await h.balances(), h.api.mailed, h.code.calls]).toEqual([{ e1: 1, e2: 1 }, ['e1', 'e2'], 2]);
  });
});
