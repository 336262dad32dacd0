/** A step that throws `Permanent` may stand for a call that has acted, so only an operator runs it again. */
import { expect, it } from 'vitest';
import { type Handler, hours, Permanent } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { twoReleases } from '../../support/releases/two-releases.ts';

const refuse = (): Promise<never> => Promise.reject(new Permanent('the payout timed out, and has no key'));

/** The first call of `e1` has thrown `Permanent`. Later calls succeed. */
async function aRefusal(
  handler: (call: () => Promise<void>) => Handler = (call) => (_event, work) => work.step('pay', call),
) {
  const m = await aMailer();
  const api = { calls: 0, failsUntil: 1 };
  const call = async () =>
    ++api.calls === 1 ? refuse() : api.calls <= api.failsUntil ? Promise.reject(new Error('503')) : undefined;
  m.release('paying', { on: { paid: handler(call) }, retryFor: hours(20) });
  await m.pay('e1');
  await m.pass(1);
  const row = async () => Object((await m.stage.items('inbox')).find(({ id }) => id === 'ledger#e1'));
  async function resend(): Promise<void> {
    await m.pay('e1');
    await m.pass(2);
  }
  return { ...m, api, row, resend };
}

it("a provider's resend does not run the step again, and the event keeps its error", async () => {
  const m = await aRefusal();

  await m.resend();
  await m.resend();

  expect(m.api.calls).toBe(1);
  expect(await m.row()).toMatchObject({
    status: 'parked',
    lastError: { message: 'the payout timed out, and has no key' },
  });
});

it("no retry runs the step again if the handler replaces the step's error", async () => {
  const m = await aRefusal(
    (call) => (_event, work) => work.step('pay', call).catch(() => Promise.reject(new Error('failed'))),
  );

  await m.pass(10);

  expect([m.api.calls, (await m.row()).status]).toEqual([1, 'parked']);
});

it('a redrive runs the step again, and retries it after an ordinary error', async () => {
  const m = await aRefusal();
  m.api.failsUntil = 2;

  await m.run('dlq redrive --all --yes');
  await m.pass(10);

  expect([m.api.calls, await m.row()]).toMatchObject([3, { status: 'processed' }]);
  expect(await m.row()).not.toHaveProperty('awaitsRedrive');
});

it.each([
  ['a discard, once it is redriven,', 'dlq discard --all --reason checked --yes'],
  ['inbox clear', 'inbox clear ledger e1 --reason checked --yes'],
])('a resend after %s runs the step again', async (_case, command) => {
  const m = await aRefusal();
  expect((await m.run(command)).code).toBe(0);
  await m.pass(1);

  await m.resend();
  if (command.includes('discard')) await m.run('dlq redrive --id e1 --yes').then(() => m.pass(1));

  expect([m.api.calls, (await m.row()).status]).toEqual([2, 'processed']);
});

it('a resend runs a handler that threw Permanent outside a step', async () => {
  const m = await aRefusal((call) => call);

  await m.resend();

  expect([m.api.calls, (await m.row()).status]).toEqual([2, 'processed']);
});

it.each<[string, (step: Promise<unknown>) => Promise<unknown>]>([
  ["turns the step's error into Permanent", (step) => step.catch(refuse)],
  ["swallows the step's error", (step) => step.catch(() => {})],
])('only a redrive repeats the call if the handler %s', async (_case, handle) => {
  const m = await aRefusal((call) => async (_event, work) => {
    await handle(work.step('pay', () => call().catch(() => Promise.reject(new Error('504')))));
  });

  await m.resend();
  expect([m.api.calls, (await m.row()).status]).toEqual([1, 'parked']);

  await m.run('dlq redrive --all --yes');
  await m.pass(2);
  expect([m.api.calls, (await m.row()).status]).toEqual([2, 'processed']);
});

it('a resend runs a handler that threw Permanent after its steps had finished', async () => {
  const m = await aRefusal((call) => (_event, work) => work.step('read', async () => 1).then(call));

  await m.resend();

  expect((await m.row()).status).toBe('processed');
});

it.each([
  ['a failed call waits for a redrive', { cause: new Error('504') }, 1],
  ['no cause runs after a resend', {}, 2],
])('an event that 0.23.1 parked for a Permanent with %s', async (_case, options, afterResends) => {
  let calls = 0;
  const h = await twoReleases({
    sources(api) {
      const pay = async () => (++calls === 1 ? Promise.reject(new api.Permanent('timed out', options)) : undefined);
      const paid: Handler = (_event, work) => work.step('pay', pay);
      return api.defineSources({ ledger: { provider: api.hmac(SHOP), on: { paid } } });
    },
  });
  await h.earlier().deliver('ledger', { id: 'e1', type: 'paid' });

  for (let resends = 0; resends < 2; resends += 1) {
    await h.current.deliver('ledger', { id: 'e1', type: 'paid' });
    await h.current.pass(hours(0.1));
  }
  expect(calls).toBe(afterResends);

  await h.current.run('dlq redrive --all --yes');
  await h.current.pass(hours(0.1));
  expect(calls).toBe(2);
});
