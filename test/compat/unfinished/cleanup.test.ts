/** Finishes discarded and cleared work, in the shapes that 0.27.0 added. */
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { TABLES } from '../../support/config.ts';
import { anAddressee, PAID, STREET } from '../../support/history/an-addressee.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('cleanup');

type Shop = Awaited<ReturnType<typeof anAddressee>>;
type Release = Shop['current'];

const MINUTES = hours(0.1);
const EVERY_CALL = ['contact', 'render', 'mail'];

const resend = (release: Release) => release.deliver('ledger', PAID).then(() => release.pass(MINUTES));

const redrive = ({ current }: Shop, flags = '') =>
  current.run(`dlq redrive --id e1 --yes ${flags}`.trim()).then(() => current.pass(MINUTES));

describe.each(shapes)('in the shape %s', (shape) => {
  /** The payment was parked after its step, and then `write` ran. */
  const inState = (state: string, write: (shop: Shop, release: Release) => Promise<unknown>) =>
    open(
      [shape, state],
      () => anAddressee(),
      async (shop, runtime) => {
        shop.deployWorker(runtime.createWorkFunction);
        await shop.park('paid', shop.on(runtime));
        await write(shop, shop.on(runtime));
      },
    );

  it('an old discard without its steps repeats them only with --process-unconfirmed', async () => {
    const h = await inState('old discard', (shop, old) => shop.discard('paid', old).then(() => shop.wait(40)));
    expect(await h.placesOf(STREET)).toEqual([]);

    await resend(h.current);
    await redrive(h, '--process-expired');
    expect([h.code.calls, await h.balances()]).toEqual([[], {}]);

    await redrive(h, '--process-expired --process-unconfirmed');
    expect([h.code.calls, await h.balances()]).toEqual([EVERY_CALL, { e1: 1 }]);
  });

  it("a cleared row without its error's text is shown, and its redrive is applied", async () => {
    const h = await inState('cleared', (_shop, old) => old.run('inbox clear ledger e1 --reason again --yes'));

    expect(await h.json('inbox show ledger e1')).toMatchObject([{ status: 'cleared' }]);
    await redrive(h);

    expect([h.code.calls, await h.balances()]).toEqual([EVERY_CALL, { e1: 1 }]);
  });

  it('a second discard names the first, and is undone without repeating the step', async () => {
    const h = await inState('discarded twice', async (shop, old) => {
      await shop.discard('paid', old);
      await resend(old);
      await old.run('dlq discard --id e1 --reason again --yes');
    });

    expect(JSON.stringify(await h.stage.items(TABLES.inbox))).toContain('; first discarded by ');
    await h.current.pass(MINUTES);
    await resend(h.current);
    await redrive(h);

    expect([h.code.calls, await h.balances()]).toEqual([['render', 'mail'], { e1: 1 }]);
  });
});
