/** Up to 0.27.0, a step could record a refusal's error as its result, and later steps could act on it. */
import { describe, expect, it } from 'vitest';
import { type Handler, hours } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { addTo, type Runtime, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('refusals');

const DECLINED = { data: null, error: { statusCode: 402, code: 'card_declined' } };
const MINUTES = hours(0.25);

/** Charges a second card if the first is declined. The API has forgotten every key, so each repeated call shows. */
async function aShop() {
  const code = {
    isPlain: false,
    isDown: false,
    isDeclined: false,
    supplies: '',
    isRevoked: false,
    charged: [] as string[],
  };
  const paid: Handler = async ({ id }, work) => {
    async function chargeFirst(): Promise<unknown> {
      if (code.isDeclined) return code.isPlain ? 'declined' : DECLINED;
      code.charged.push(`${id} first`);
      return 'charged';
    }
    if (code.isRevoked) await work.step('new', async () => ({ data: null, error: { statusCode: 401 } }));
    const alreadyDone = async () => (id === code.supplies ? 'declined' : undefined);
    const first = await work.step('first', chargeFirst, code.supplies === '' ? {} : { alreadyDone });
    if (first !== 'charged') await work.step('second', async () => code.charged.push(`${id} second`));
    if (code.isDown) throw new Error('down');
    work.write(addTo(id, 1));
  };
  const sources = ({ defineSources, hmac }: Runtime) =>
    defineSources({ ledger: { provider: hmac(SHOP), on: { paid } } });
  return { ...(await twoReleases({ sources })), code };
}

describe.each(shapes)('an event in the shape %s, which charged a second card after a decline,', (shape) => {
  async function upgraded(isRevoked = false) {
    const h = await open([shape, 'failing'], aShop, async (shop, runtime) => {
      Object.assign(shop.code, { isDown: true, isDeclined: true });
      await shop.on(runtime).deliver('ledger', { id: 'e1', type: 'paid' });
      await shop.on(runtime).work();
      return shop.code.charged;
    });
    expect(h.observed).toEqual(['e1 second']);
    Object.assign(h.code, { isPlain: true, isRevoked });
    await h.current.pass(MINUTES);
    return h;
  }

  it.each([false, true])('is parked without advice to repeat its call (a new step fails first: %s)', async (fails) => {
    const h = await upgraded(fails);

    const listed = JSON.stringify(await h.json('dlq list'));
    expect(listed).toMatch(/unconfirmed.*FailedCall.*code card_declined in an earlier attempt.*#failedcall/);
    expect(listed).not.toContain('--process-unconfirmed');
    expect([h.code.charged, await h.balances()]).toEqual([[], {}]);
  });

  it('charges no card again when alreadyDone supplies the refusal, and a new event charges its first', async () => {
    const h = await upgraded();
    h.code.supplies = 'e1';

    await h.current.run('dlq redrive --id e1 --process-unconfirmed --yes');
    await h.current.deliver('ledger', { id: 'e2', type: 'paid' });
    await h.current.pass(MINUTES);

    expect([h.code.charged, await h.balances()]).toEqual([['e2 first'], { e1: 1, e2: 1 }]);
  });
});
