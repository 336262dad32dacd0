/** `--process-unconfirmed` lifts only the calls that the park has named. */
import { expect, it } from 'vitest';
import { aPayer } from '../../support/history/a-payer.ts';

const parkedFor = (message: RegExp) => ({ status: 'parked', unconfirmed: { message: expect.stringMatching(message) } });

async function aTwinAtHour30() {
  const rates = { areDown: false };
  const p = await aPayer((post) => async (_event, work) => {
    work.alsoOnce('payout:1');
    await work.step('read-rate', async () => (rates.areDown ? Promise.reject(new Error('timeout')) : 1));
    await work.step('pay', post);
  });
  p.api.losesResponses = true;
  await p.pay('e1');
  await p.passHours(30);
  p.api.losesResponses = false;
  await p.pay('e2');
  return { ...p, rates };
}

it("confirming a twin's read does not confirm its payout, which takes a confirmation of its own", async () => {
  const p = await aTwinAtHour30();
  expect(await p.rowOf('e2')).toMatchObject(parkedFor(/^step read-rate .*only reads.*ledger#e1$/));

  expect([await p.confirm('e2'), p.api.payouts]).toMatchObject([parkedFor(/^step pay .*twin/), 1]);
  expect([(await p.confirm('e2')).status, p.api.payouts]).toEqual(['processed', 2]);
});

it('the retry of a confirmed step runs it, and still finds the other calls listed', async () => {
  const p = await aTwinAtHour30();
  p.rates.areDown = true;
  await p.confirm('e2');
  p.rates.areDown = false;

  await p.passHours(1);

  expect([await p.rowOf('e2'), p.api.payouts]).toMatchObject([parkedFor(/^step pay .*twin/), 1]);
});

it("confirming an event's own call does not confirm its twin's", async () => {
  const p = await aPayer((post) => async (_event, work) => {
    work.alsoOnce('payout:1');
    await work.step('pay', post);
  });
  p.api.losesResponses = true;
  await p.pay('e1');
  await p.pay('e2');
  await p.passHours(30);
  p.api.losesResponses = false;

  expect([await p.confirm('e2'), p.api.payouts]).toMatchObject([parkedFor(/^step pay .*twin/), 1]);
  expect((await p.confirm('e2')).status).toBe('processed');
});

it.each([
  [2, 'processed'],
  [11, 'parked'],
])('a park names up to 10 of %i open calls, and their confirmation leaves the event %s', async (count, status) => {
  const names = Array.from({ length: count }, (_, n) => `pay-${n}`);
  const p = await aPayer((post) => async (_event, work) => {
    await Promise.all(names.map((name) => work.step(name, post)));
  });
  p.api.losesResponses = true;
  await p.pay('e1');
  await p.passHours(30);
  p.api.losesResponses = false;
  await p.pay('e1');
  await p.pass(1);

  expect((await p.rowOf('e1')).unconfirmed.message.match(/pay-\d+/g)).toHaveLength(Math.min(count, 10));
  expect((await p.confirm('e1')).status).toBe(status);
});
