import { describe, expect, it } from 'vitest';
import type { Handler } from '../../../../../lambda/oncehook.ts';
import { aLedger, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';
import { sdkError } from '../../../../support/protocol.ts';

describe('the prompt of a replay by ID', () => {
  const REPLAY = 'events replay e1 --reason test';

  /** The event was credited 777, and then 4,900 by a replay. */
  async function aCredit(effects = true) {
    const h = await aLedger({ effects });
    h.release('first', { on: { paid: credit(777) } });
    await h.pay('e1');
    h.release('second', { on: { paid: credit(4900) } });
    await h.run(REPLAY, '--yes', '--reason', 'first');
    await h.workAll();
    /** Returns what the command had shown when it asked, or at its end if it did not ask. */
    async function shown(terminal: object = {}, ...flags: readonly string[]): Promise<string> {
      const { context, noted, run } = h.operate();
      let asked: string | undefined;
      async function ask(): Promise<string> {
        asked = noted.join('\n');
        return 'y';
      }
      const streams = { isInteractive: true, isOutputTerminal: true, isErrorTerminal: true };
      Object.assign(context.terminal, { ...streams, ask }, terminal);
      await run(...REPLAY.split(' '), ...flags);
      return asked ?? noted.join('\n');
    }
    return { ...h, shown };
  }

  it("shows only the last run's writes, and says what they leave out", async () => {
    const text = await (await aCredit()).shown();

    expect(text).toMatch(
      /release second\n +write +Update accounts .*ADD balance 4900\n.*may write more.*SQL.*own clients/,
    );
    expect(text).not.toContain('balance 777');
  });

  it.each([
    ['without a terminal', { isInteractive: false }, []],
    ['if standard error is redirected', { isErrorTerminal: false }, []],
    ['with --yes', {}, ['--yes']],
  ])('keeps the effects out of logs %s', async (_case, terminal, flags) => {
    expect(await (await aCredit()).shown(terminal, ...flags)).not.toMatch(/Effects|ADD balance/);
  });

  it('says that the effects were not recorded', async () => {
    expect(await (await aCredit(false)).shown()).toContain('Effects: Not recorded.');
  });

  it('still replays if the operator may not read the effects', async () => {
    const h = await aCredit();
    h.stage.intercept(({ name, input }) =>
      name === 'GetItemCommand' && /effects/i.test(JSON.stringify(input))
        ? { before: sdkError('AccessDeniedException') }
        : undefined,
    );

    expect([await h.shown(), h.queued().length]).toEqual([expect.stringContaining('Effects: Could not be read.'), 1]);
  });
});

it.each([
  ['--release bad --limit 1', '2 events'],
  ['empty-1', '1 event'],
  ['credited', undefined],
])('the preview of a repair with %s counts the events that have unused-name: %s', async (selection, count) => {
  const h = await aLedger();
  const paid: Handler = async (event, work) => {
    work.alsoOnce(`paid:${event.id.split('-')[0]}`, { amount: 1 });
    if (event.id === 'credited') await credit(10)(event, work);
  };
  h.release('bad', { on: { paid } });
  await h.pay('credited', 'empty-1', 'empty-2');
  h.release('fixed', TENFOLD);

  const line = `events repair tenfold ${selection} --yes`;
  if (count !== undefined) expect([(await h.run(line)).code, h.queued()]).toEqual([1, []]);
  const { code, printed, notes } = await h.run(`${line} --accept-warnings`);

  expect([code, printed.length, /(\d+ events?) with the warning unused-name/.exec(notes)?.[1]]).toEqual([0, 1, count]);
});
