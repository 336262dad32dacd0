/** Follows the advice for `work-in-step`, with a bank that honors idempotency keys and twins that arrive at any time. */
import { expect, it } from 'vitest';
import { hours } from '../../../../lambda/core/time.ts';
import type { Handler, HandlerOptions } from '../../../../lambda/oncehook.ts';
import { sectionLinkedIn } from '../../../support/docs/linked-advice.ts';
import { aBank } from '../../../support/flows/a-bank.ts';
import { aLedger, credit } from '../../../support/history/a-bad-release.ts';

/** The section to which the last paragraph of the advice links. */
const procedureIn = (advice: string) => sectionLinkedIn(advice.slice(advice.lastIndexOf('node_modules/')));

type Place = 'write in the step' | 'name in the step' | 'fixed';

/** Each event pays the payee that its ID starts with, and books 100. The mail for a payee in `down` fails. */
async function aPayer() {
  const h = await aLedger();
  const bank = aBank();
  const down = new Set<string>();
  const deploy = (place: Place, options: HandlerOptions = {}): void => {
    const paid: Handler = async (event, work) => {
      const payee = event.id.replace(/-.*/, '');
      const name = () => work.alsoOnce(`payout:${payee}`, { amount: 100 });
      const book = () => credit(100)({ ...event, id: payee }, work);
      if (place !== 'name in the step') name();
      await work.step('pay', async (key) => {
        await bank.pay(payee, key);
        if (place === 'name in the step') name();
        if (place === 'write in the step') await book();
      });
      if (place !== 'write in the step') await book();
      if (down.has(payee)) throw new Error('503');
    };
    h.release(place.replaceAll(' ', '-'), { on: { paid } }, options);
  };
  async function retry(payee: string): Promise<void> {
    down.delete(payee);
    h.clock.advance(hours(1));
    await h.pay(payee);
  }
  const adviceFor = async (id: string) => (await h.run(`inbox show ledger ${id}`)).printed.join('\n');
  return { ...h, bank, down, deploy, retry, adviceFor };
}

it.each(['write in the step', 'name in the step'] as const)(
  'after a %s, the procedure books a parked retry once, and repeats no payout',
  async (place) => {
    const h = await aPayer();
    h.deploy(place);
    h.down.add('retried');
    await h.pay('done', 'retried');
    await h.retry('retried');
    const redrive = () => h.run('dlq redrive --all --yes').then(() => h.workAll());
    expect(procedureIn(await h.adviceFor('retried'))).toContain('`work-in-step` to `ignoreWarnings`');

    h.deploy('fixed');
    await redrive();
    expect(await h.balances()).toEqual({ done: 100 });
    h.deploy('fixed', { ignoreWarnings: ['work-in-step'] });
    await redrive();
    await h.pay('new', 'done-twin', 'retried-twin');

    expect(h.bank.paid).toEqual(['done', 'retried', 'new']);
    expect(await h.balances()).toEqual({ done: 100, retried: 100, new: 100 });
  },
);

it('an event loses its write without a warning if alreadyDone skips the step, but the first that writes is parked', async () => {
  const h = await aPayer();
  const paid: Handler = async (event, work) => {
    const pay = async (key: string): Promise<true> => {
      await h.bank.pay(event.id, key);
      if (h.down.has(event.id)) throw new Error('no response');
      await credit(100)(event, work);
      return true;
    };
    await work.step('pay', pay, { alreadyDone: async () => h.bank.paid.includes(event.id) || undefined });
  };
  h.release('lookup', { on: { paid } });
  h.down.add('lost');

  await h.pay('done', 'lost');
  await h.retry('lost');

  expect([h.bank.paid, await h.balances()]).toEqual([['done', 'lost'], {}]);
  expect(await h.adviceFor('lost')).toMatch(/^(?!.*warning).*status +processed/s);
  expect(await h.adviceFor('done')).toMatch(/status +parked.*#work-in-step/s);
});

it.each([
  ['moves it after the step credits once', true, 0],
  ['leaves it in the step parks the retry, and its twin credits once', false, 1],
])('after alsoOnce in a step that only reads, a fix that %s', async (_what, isMoved, parked) => {
  const h = await aPayer();
  const deploy = (isAfter: boolean): void => {
    const paid: Handler = async (event, work) => {
      const payee = event.id.replace(/-.*/, '');
      const name = () => work.alsoOnce(`payment:${payee}`, { amount: 100 });
      await work.step('look-up', async () => (isAfter ? undefined : name()));
      if (isAfter) name();
      await credit(100)({ ...event, id: payee }, work);
      if (h.down.has(payee)) throw new Error('503');
    };
    h.release(`after-${isAfter}`, { on: { paid } });
  };
  deploy(false);
  await h.pay('first');

  deploy(isMoved);
  h.down.add('next');
  await h.pay('next');
  await h.retry('next');
  await h.pay('first-twin', 'next-twin');

  expect(await h.adviceFor('first')).toContain('Do the same with alsoOnce if the step only reads');
  expect([await h.balances(), h.parked().length]).toEqual([{ first: 100, next: 100 }, parked]);
});

it.each([
  ["in the step's result books a retried event", true, { done: 97, retried: 97 }],
  ['in an outer variable loses the write without a warning', false, { done: 97 }],
])('a fix that passes data %s', async (_what, isReturned, balances) => {
  const h = await aPayer();
  const pay = async (payee: string, key: string) => h.bank.pay(payee, key).then(() => ({ net: 97 }));
  const bad: Handler = (event, work) =>
    work.step('pay', async (key) => void (await credit((await pay(event.id, key)).net)(event, work)));
  const fixed: Handler = async (event, work) => {
    let outer: { net: number } | undefined;
    const result = await work.step('pay', async (key) => {
      outer = await pay(event.id, key);
      return isReturned ? outer : undefined;
    });
    const payout = isReturned ? result : outer;
    if (payout !== undefined) await credit(payout.net)(event, work);
    if (h.down.has(event.id)) throw new Error('503');
  };
  h.release('bad', { on: { paid: bad } });
  await h.pay('done');

  h.release('fixed', { on: { paid: fixed } });
  h.down.add('retried');
  await h.pay('retried');
  await h.retry('retried');

  expect([h.bank.paid, await h.balances()]).toEqual([['done', 'retried'], balances]);
  expect(await h.adviceFor('retried')).toMatch(/^(?!.*warning).*status +processed/s);
  expect(await h.adviceFor('done')).toMatch(/add it to the result.*Never assign it to an outer variable/);
});
