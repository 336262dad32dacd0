/** An `order.sequence` that is sometimes in seconds, as GitHub's `pushed_at` is. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { defineSources, type EventRule, standardWebhooks } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { aLedger, credit } from '../../support/history/a-bad-release.ts';

const TEXT = '2026-11-30T10:00:00Z';
const SECONDS = Date.parse(TEXT) / 1000;

const orderedBy = (factor: number, handle: EventRule['handle'] = async () => {}): EventRule => ({
  order: {
    resource: () => 'repository',
    sequence({ body }) {
      const { at } = Object(body);
      return typeof at === 'number' ? at * factor : at;
    },
  },
  handle,
});

async function sendBoth(first: string | number, second: string | number) {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const on = { edited: orderedBy(1), push: orderedBy(1) };
  const sources = defineSources({ code: { provider: standardWebhooks(), on } });
  await using receiver = await testReceiver({ sources });
  await receiver.send('code', { type: 'edited', at: first });
  const { outcome } = await receiver.send('code', { type: 'push', at: second }, { id: 'e2' });
  return { outcome, warnings: warn.mock.calls };
}

it.each([TEXT, '2026-11-30T10:00:00.000123Z'])('a newer time in seconds is parked after %s', async (first) => {
  expect(await sendBoth(first, SECONDS + 60)).toEqual({ outcome: 'parked', warnings: [] });
});

it.each([
  [SECONDS * 1000 + 123, SECONDS],
  [SECONDS, SECONDS * 1000 + 100],
  [SECONDS * 1000, SECONDS],
  [SECONDS, SECONDS * 1000],
])('after %i, the time %i is a tie, and the advice applies it', async (first, second) => {
  const h = await aLedger({ isOff: true });
  h.release('mixed', { on: { paid: orderedBy(1, credit(1)) } });
  for (const [id, at] of Object.entries({ first, older: SECONDS - 1, second }))
    await h.deliver(id, 'paid', { at }, 'ledger');
  const message = expect.stringMatching(/either may be newer.*--process-ambiguous.* ledger#first$/);
  expect(await h.json('inbox list')).toMatchObject([{ eventId: 'second', lastError: { name: 'OrderTie', message } }]);

  await h.run('dlq redrive --id second --process-ambiguous --yes');
  await h.workAll();

  expect(await h.balances()).toEqual({ first: 1, second: 1 });
});

it.each([
  [SECONDS, SECONDS - 60],
  [TEXT, (SECONDS - 60) * 1000],
  [TEXT, 7],
])('after %s, the sequence %s keeps the warning about types', async (first, second) => {
  expect((await sendBoth(first, second)).warnings).toEqual([
    [expect.stringContaining('an event of another type'), expect.anything()],
  ]);
});

it('after the advised change, a redrive applies the newer event, and the older one stays skipped', async () => {
  const h = await aLedger({ isOff: true });
  h.release('mixed', { on: { paid: orderedBy(1, credit(1)) } });
  for (const [id, at] of Object.entries({ text: TEXT, older: SECONDS - 60, newer: SECONDS + 60 }))
    await h.deliver(id, 'paid', { at }, 'ledger');
  const message = expect.stringMatching(/Return milliseconds from every rule, deploy and redrive.* ledger#text$/);
  expect(await h.json('inbox list')).toMatchObject([{ eventId: 'newer', lastError: { name: 'MixedUnits', message } }]);
  h.release('fixed', { on: { paid: orderedBy(1000, credit(1)) } });

  await h.run('dlq redrive --all --yes');
  await h.workAll();

  expect(await h.balances()).toEqual({ text: 1, newer: 1 });
});
