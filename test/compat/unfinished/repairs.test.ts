/** Continues the repairs and replays that a release's CLI has started. */
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { credit } from '../../support/history/a-bad-release.ts';
import { type Application, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('repairs');
const COMMANDS = {
  repair: 'events repair tenfold --source ledger --release bad --yes',
  replay: 'events replay --source ledger --release bad --reason again --yes',
};
const repairs = { tenfold: { paid: credit(-9) }, undo: { paid: credit(9) } };

const crediting = (release: string, amount: number): Application => ({
  release,
  sources: ({ defineSources, hmac }) =>
    defineSources({ ledger: { provider: hmac(SHOP), on: { paid: credit(amount) }, repairs } }),
});

/** The release `bad` credited `b1` and `b2` tenfold. An hour later, a command queued a message for `b1`. */
const afterCommand = (shape: string, command: keyof typeof COMMANDS, state: 'queued' | 'applied' = 'queued') =>
  open(
    [shape, `${command}, ${state}`],
    () => twoReleases(crediting('fixed', 1)),
    async ({ on, clock }, runtime) => {
      for (const id of ['b1', 'b2']) {
        await on(runtime, crediting('bad', 10)).deliver('ledger', { id, type: 'paid' });
        clock.advance(1000);
      }
      clock.advance(hours(1));
      await on(runtime).run(`${COMMANDS[command]} --limit 1`);
      if (state === 'applied') await on(runtime).work();
    },
  );

describe.each(shapes)('in the shape %s', (shape) => {
  it.each([
    ['repair', 1],
    ['replay', 11],
  ] as const)('a %s that is run again while its message waits takes effect once', async (command, balance) => {
    const h = await afterCommand(shape, command);
    expect(h.queued()).toHaveLength(1);

    await h.run(COMMANDS[command]);
    await h.current.work();

    expect([await h.balances(), h.parked()]).toEqual([{ b1: balance, b2: balance }, []]);
  });

  it("the repair of an older event is found by the repair's own time", async () => {
    const h = await afterCommand(shape, 'repair');

    await h.run('events repair tenfold b2 --yes');

    expect(await h.json('events list --source repair:tenfold:ledger --last 5m')).toHaveLength(2);
  });

  it('an applied repair can be undone, and is not applied again', async () => {
    const h = await afterCommand(shape, 'repair', 'applied');

    await h.run('events repair undo --source repair:tenfold:ledger --yes');
    await h.run(COMMANDS.repair);
    await h.current.work();

    expect([await h.balances(), h.parked()]).toEqual([{ b1: 10, b2: 1 }, []]);
  });
});
