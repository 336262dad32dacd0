import { expect, it } from 'vitest';
import { days, hours } from '../../../lambda/core/time.ts';
import { type Handler, Permanent } from '../../../lambda/oncehook.ts';
import { aLedger, credit } from '../../support/history/a-bad-release.ts';

it('the advice for late-name pays once for a failed, a parked and a timed-out attempt', async () => {
  const h = await aLedger();
  /** The remote service pays once for each idempotency key. */
  const payouts = new Map<string, string>();
  const hung = Promise.withResolvers<void>();
  const faults: Record<string, (() => Promise<void>)[]> = {
    failed: [() => Promise.reject(new Error('connection reset'))],
    parked: [() => Promise.reject(new Permanent('unreadable response'))],
    hung: [() => new Promise(() => hung.resolve())],
  };
  const payOut =
    (isLate: boolean): Handler =>
    async ({ id }, work) => {
      const payee = id.replace('-twin', '');
      if (!isLate) work.alsoOnce(`payout:${payee}`);
      await work.step('pay', async (idempotencyKey) => {
        payouts.set(idempotencyKey, payee);
        await faults[payee]?.pop()?.();
      });
      if (isLate) work.alsoOnce(`payout:${payee}`);
    };
  h.release('late', { on: { paid: payOut(true) } });
  await h.pay('done', 'failed', 'parked');
  await Promise.race([h.pay('hung'), hung.promise]);
  const step = (await h.run('inbox show ledger done')).printed.find((line) => line.includes(' 1. '));
  const lists = step?.match(/(?<=`npx oncehook )[^`]+/g) ?? [];

  for (const list of [...lists, ...lists]) {
    h.clock.advance(hours(1));
    for (const { eventId, status } of await h.json(`${list} --yes`)) {
      await (status === 'parked' ? h.run(`dlq redrive --id ${eventId}`) : h.pay(eventId));
    }
    await h.workAll();
  }
  h.release('fixed', { on: { paid: payOut(false) } });
  const payees = ['done', 'failed', 'parked', 'hung'];
  await h.pay(...payees.flatMap((payee) => [payee, `${payee}-twin`]));

  expect([...payouts.values()]).toEqual(payees);
});

it.each(['events show', 'inbox show'])('the commands that %s advises reach the same stack', async (show) => {
  const h = await aLedger();
  const paid: Handler = ({ id }, work) => work.step('pay', async () => {}).then(() => work.alsoOnce(id));
  h.release('late', { on: { paid } });
  await h.pay('e1');

  const { printed } = await h.run(`${show} ledger e1 --stack Oncehook-test`);

  expect(printed.join('\n')).toContain('`npx oncehook inbox list --all --status claimed --stack Oncehook-test`');
});

it.each([
  ['discards it', 'to discard', { first: 500 }],
  ['adds its own ID to the name and redrives it', 'to redrive', { first: 500, late: 500 }],
])('a twin on day 15 stays parked until the operator %s with the printed commands', async (_, label, balances) => {
  const h = await aLedger();
  let name = 'paid:1001';
  const paid: Handler = async (event, work) => {
    work.alsoOnce(name);
    await credit(500)(event, work);
  };
  h.release('named', { on: { paid } });
  await h.pay('first');
  h.clock.advance(days(15));
  await h.pay('late');
  await h.run('dlq redrive --id late --yes');
  await h.workAll();
  expect(await h.balances()).toEqual({ first: 500 });

  const shown = (await h.run('events show late')).printed.join('\n');
  const command = new RegExp(`${label} +npx oncehook (.*)`).exec(shown)?.[1] ?? expect.fail(shown);
  name = 'paid:1001:late';
  expect(await h.run(`${command.replaceAll("'", '')} --yes`)).toMatchObject({ code: 0 });
  await h.workAll();

  expect([await h.balances(), await h.json('dlq list')]).toEqual([balances, []]);
});
