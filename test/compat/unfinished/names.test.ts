/** Compares twins with the names of `alsoOnce` that were stored with or without their facts. */
import { expect, it } from 'vitest';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { credit } from '../../support/history/a-bad-release.ts';
import { type Application, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { open } = storedStates('names');

const paid: Handler<{ readonly amount: number }> = async (event, work) => {
  work.alsoOnce('paid:1001', { amount: event.body.amount });
  await credit(1)(event, work);
};
const APPLICATION: Application = {
  sources: ({ defineSources, hmac }) => defineSources({ ledger: { provider: hmac(SHOP), on: { paid } } }),
};

/** The events `e1`, `e2` and so on have used one name with these amounts. */
const afterPayments = (shape: string, ...amounts: readonly number[]) =>
  open(
    [shape, amounts.join(' and ')],
    () => twoReleases(APPLICATION),
    async ({ on }, runtime) => {
      for (const [n, amount] of amounts.entries()) {
        await on(runtime).deliver('ledger', { id: `e${n + 1}`, type: 'paid', amount });
      }
    },
  );

const SKIPPED = { status: 'superseded', appliedAs: 'ledger#e1' };
const DISPUTED = { status: 'parked', lastError: { name: 'TwinMismatch' } };

it.each([
  ['no-facts', 100, SKIPPED],
  ['no-facts', 7000, SKIPPED],
  ['facts', 100, SKIPPED],
  ['facts', 7000, DISPUTED],
])('a name in the shape %s stops a twin with the amount %i', async (shape, amount, row) => {
  const h = await afterPayments(shape, 100);

  await h.current.deliver('ledger', { id: 'e2', type: 'paid', amount });

  expect(await h.balances()).toEqual({ e1: 1 });
  expect(await h.json('inbox show ledger e2')).toMatchObject([row]);
});

it('a disputed twin is listed, and stays parked if it is sent again', async () => {
  const h = await afterPayments('facts', 100, 7000);

  await h.current.deliver('ledger', { id: 'e2', type: 'paid', amount: 7000 });

  expect([await h.balances(), await h.json('inbox list')]).toMatchObject([{ e1: 1 }, [DISPUTED]]);
});
