/** The warning for an `order.sequence` that is sometimes in seconds, as GitHub's `pushed_at` is. */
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

it.each([TEXT, '2026-11-30T10:00:00.000123Z', SECONDS * 1000])(
  'a newer time in seconds that loses to %s gets only the warning about units, without the times',
  async (first) => {
    expect(await sendBoth(first, SECONDS + 60)).toEqual({
      outcome: 'superseded',
      warnings: [[expect.stringContaining('multiply the seconds by 1000'), { source: 'code', eventId: 'e2' }]],
    });
  },
);

it.each([
  [SECONDS, SECONDS - 60],
  [TEXT, (SECONDS - 60) * 1000],
  [TEXT, 7],
])('after %s, the sequence %s keeps the warning about types', async (first, second) => {
  expect((await sendBoth(first, second)).warnings).toEqual([
    [expect.stringContaining('an event of another type'), expect.anything()],
  ]);
});

it('after the advised change, a replay applies the newer event, and not an older one', async () => {
  const h = await aLedger();
  h.release('mixed', { on: { paid: orderedBy(1, credit(1)) } });
  for (const [id, at] of Object.entries({ text: TEXT, older: SECONDS - 60, newer: SECONDS + 60 }))
    await h.deliver(id, 'paid', { at }, 'ledger');
  h.release('fixed', { on: { paid: orderedBy(1000, credit(1)) } });

  const advised = /events replay .*/.exec(h.warnings.join('\n'))?.[0] ?? expect.fail();
  const notes = [];

  for (const id of ['older', 'newer', 'newer']) {
    notes.push((await h.run(`${advised.replace('ID', id)} --yes`)).notes);
    await h.workAll();
  }

  expect(await h.balances()).toEqual({ text: 1, newer: 1 });
  expect(notes[0]).toMatch(/unless you have corrected.*Only if this is the resource's newest event.*sequence reset/);
});

it("without history, the resource's next event is applied after the advised change, as the warning says", async () => {
  const h = await aLedger({ isOff: true });
  h.release('mixed', { on: { paid: orderedBy(1, credit(1)) } });
  for (const [id, at] of Object.entries({ text: TEXT, newer: SECONDS + 60 }))
    await h.deliver(id, 'paid', { at }, 'ledger');
  h.release('fixed', { on: { paid: orderedBy(1000, credit(1)) } });

  await h.deliver('next', 'paid', { at: SECONDS + 120 }, 'ledger');

  expect(await h.balances()).toEqual({ text: 1, next: 1 });
  expect(h.warnings).toEqual([expect.stringMatching(/next event.*If history has this event.*events replay/)]);
});
