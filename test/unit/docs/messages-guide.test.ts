/** Follows "Send a message again". */
import { expect, it } from 'vitest';
import { aCreditShop, HANDLERS, OWED } from '../../support/docs/a-credit-shop.ts';
import { commandWith, textOf } from '../../support/docs/pages.ts';
import { aMailer, mail } from '../../support/history/a-mailer.ts';

const PAGE = 'docs/operations/stop-and-discard.md';

async function aDiscardedReceipt(kind: (typeof HANDLERS)[number]) {
  const m = await aCreditShop(kind);
  await m.buy('ada');
  await m.follow('events park stripe ada --messages --reason mistake').then(m.settle);
  await m.follow('dlq discard --queue outbox --id ada --reason mistake');
  return m;
}

it.each(HANDLERS)('a repair sends a discarded receipt once, and keeps the balance of %s', async (kind) => {
  const m = await aDiscardedReceipt(kind);

  for (let round = 0; round < 2; round += 1) await m.sendMessageAgain('ada').then(m.settle);
  await m.buy('ada-twin').then(m.settle);

  expect(await m.accounts()).toEqual({ ada: OWED });
});

it.each([
  ['a handler that adds', { credits: 1000 }],
  ['a ledger', { credits: 500 }],
] as const)('with %s, a replay instead leaves %j', async (kind, ada) => {
  const m = await aDiscardedReceipt(kind);

  await m.follow('events replay stripe ada --reason mistake').then(m.settle);

  expect(await m.accounts()).toEqual({ ada });
});

it("a repair sends a consumed receipt again once its consumer's alsoOnce name is free", async () => {
  const m = await aMailer({ name: 'receipt:in_1', hasSteps: true });
  m.release('next', { on: { paid: mail('receipt') }, repairs: { again: { paid: mail('receipt') } } });
  await m.payAs('cus_7', 'a').then(() => m.pass(2));
  const [clear = ''] = /inbox clear also:outbox [^`]+/.exec(textOf(PAGE)) ?? [];

  await m.run(`${clear.replace('NAME', 'receipt:in_1')} --yes`);
  await m.run('events repair again ledger a --yes').then(() => m.pass(5));

  expect(m.api.sent).toHaveLength(2);
});

it('after the dedup window, the repair reports that it cannot send the receipt', async () => {
  const m = await aDiscardedReceipt('a handler that adds');
  await m.passDays(15);

  expect(await m.attempt('events repair send-receipt ada')).toMatchObject({
    code: 2,
    notes: expect.stringContaining('the inbox row has expired'),
  });
});

it('the listed events are exactly those whose messages a purged queue has lost', async () => {
  const m = await aCreditShop('a handler that adds');
  await m.buy('bob').then(m.settle);
  await m.buy('ada').then(m.dispatch);
  for (const { id } of m.queues.messages(m.urls.outbox)) m.queues.delete(m.urls.outbox, id);

  const lost = await m.json(
    commandWith(PAGE, '--message-status emitted').replaceAll(/npx oncehook | --stack \S+/g, ''),
  );
  for (const { eventId } of lost) await m.sendMessageAgain(eventId).then(m.settle);

  expect(await m.accounts()).toEqual({ ada: OWED, bob: OWED });
});
