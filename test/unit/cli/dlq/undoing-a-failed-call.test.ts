/** A discard does not confirm a call, so the redrive of its resend needs the same flag as before. */
import { expect, it } from 'vitest';
import { toIso } from '../../../../lambda/core/time.ts';
import { aFailedPayout } from '../../../support/history/a-failed-payout.ts';
import { aParkingShop } from '../../../support/history/a-parking-shop.ts';

async function aResentPayout(isOff = false) {
  const shop = await aFailedPayout({ isOff });
  await shop.discard();
  await shop.resend('e1');
  shop.api.isRevoked = false;
  return shop;
}

it.each([false, true])(
  'skips the resend without the flag, and applies it with it (history is off: %s)',
  async (isOff) => {
    const shop = await aResentPayout(isOff);

    const plain = await shop.oncehook('dlq', 'redrive', '--id', 'e1');
    const listed = await shop.json('dlq list');
    const confirmed = await shop.oncehook('dlq', 'redrive', '--id', 'e1', '--process-unconfirmed');

    expect([plain.code, plain.output]).toEqual([2, expect.stringContaining('--process-unconfirmed')]);
    expect(listed).toMatchObject([{ lastError: { name: 'Discarded' } }]);
    expect([confirmed.code, shop.api.keys.length, await shop.balance()]).toEqual([0, 2, 100]);
  },
);

it('still needs --process-expired as well after the dedup window', async () => {
  const shop = await aResentPayout();
  await shop.passDays(20);
  const redrive = (...flags: string[]) => shop.oncehook('dlq', 'redrive', '--id', 'e1', ...flags);

  const codes = [(await redrive('--process-unconfirmed')).code, (await redrive('--process-expired')).code];
  const both = await redrive('--process-unconfirmed', '--process-expired');

  expect([codes, both.code, shop.api.keys.length, await shop.balance()]).toEqual([[2, 2], 0, 2, 100]);
});

it('does not take the confirmation of a call for a decision about parkBefore, which the discard has withdrawn', async () => {
  const shop = await aResentPayout();
  await shop.deploy({ on: { paid: shop.paid }, parkBefore: toIso(shop.clock.now()) });
  const redrive = (...flags: string[]) =>
    shop.oncehook('dlq', 'redrive', '--id', 'e1', '--process-unconfirmed', ...flags);

  await redrive();
  const callsBefore = shop.api.keys.length;
  const { code } = await redrive('--process-expired');

  expect([callsBefore, code, shop.api.keys.length, await shop.balance()]).toEqual([1, 0, 2, 100]);
});

it('asks for --process-ambiguous at once, if the discarded event had an ambiguous ID', async () => {
  const shop = await aParkingShop();
  await shop.deploy();
  await shop.send('e1');
  await shop.send('e1', { amount: 50 });
  await shop.oncehook('dlq', 'discard', '--all', '--reason', 'retry');
  await shop.resend('e1');
  const [{ messageId }] = await shop.json('dlq list');

  const plain = await shop.oncehook('dlq', 'redrive', '--id', messageId);
  const decided = await shop.oncehook('dlq', 'redrive', '--id', messageId, '--process-ambiguous');

  expect([plain.code, decided.code, await shop.balance()]).toEqual([2, 0, 150]);
});

it('lists the resend as discarded, with who discarded it and why', async () => {
  const shop = await aResentPayout();

  const { printed } = await shop.run('events list --status discarded');

  expect(printed.join('\n')).toMatch(/parked .* e1 .*Discarded by grace: fraud/);
});
