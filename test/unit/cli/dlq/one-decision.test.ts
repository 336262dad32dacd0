/** A command that selects many items must not take one decision for all of them, or misreport what it did. */
import { describe, expect, it } from 'vitest';
import { hours, toIso } from '../../../../lambda/core/time.ts';
import { type Handler, Permanent } from '../../../../lambda/oncehook.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { aParkingShop, credit, provider } from '../../../support/history/a-parking-shop.ts';
import { DATED } from '../../../support/history/a-shared-id.ts';
import { count, oneSource } from '../../../support/releases/one-source.ts';

describe('with two emails and a payout whose calls may have acted', () => {
  async function afterOutage(wait: (h: Awaited<ReturnType<typeof oneSource>>) => Promise<unknown>) {
    const calls: string[] = [];
    const api = { isDown: true };
    const handle: Handler = async ({ type }, work) =>
      work.step('call', async (_key) => void (api.isDown ? await Promise.reject(new Error('504')) : calls.push(type)));
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { '*': handle } }));
    await h.send(h.current, ...['email', 'email', 'payout'].map((type, id) => ({ body: { id, type } })));
    await wait(h);
    api.isDown = false;
    return { ...h, calls };
  }

  it.each([
    [
      'are parked as unconfirmed',
      (h: Awaited<ReturnType<typeof oneSource>>) => Promise.resolve(h.clock.advance(hours(24))).then(h.current.work),
    ],
    ['have grown old while parked', (h: Awaited<ReturnType<typeof oneSource>>) => h.current.pass(hours(24))],
  ])('--all --process-unconfirmed is refused if they %s, and --type repeats only the emails', async (_name, wait) => {
    const h = await afterOutage(wait);
    const redrive = 'dlq redrive --all --process-unconfirmed --yes';

    const { code, notes } = await h.run(redrive);
    await h.result();
    expect([code, notes, h.calls]).toEqual([1, expect.stringMatching(/email \(2\).*payout \(1\).*--type/s), []]);

    expect((await h.run(`${redrive} --type email`)).code).toBe(0);
    await h.result();
    expect(h.calls).toEqual(['email', 'email']);

    expect((await h.run(redrive)).code).toBe(0);
    await h.result();
    expect(h.calls).toEqual(['email', 'email', 'payout']);
  });

  it('a wildcard in --type that covers both is refused too', async () => {
    const h = await afterOutage((each) => each.current.pass(hours(24)));

    const { code } = await h.run('dlq redrive --type * --process-unconfirmed --yes');
    await h.result();

    expect([code, h.calls]).toEqual([1, []]);
  });
});

it('a discard lists the events that a redrive has applied meanwhile as applied', async () => {
  const api = { isBroken: true };
  const handle: Handler = (event, work) => (api.isBroken ? Promise.reject(new Permanent('no')) : count(event, work));
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { '*': handle } }));
  await h.send(h.current, ...[1, 2].map((id) => ({ body: { id, type: 'paid' } })));
  api.isBroken = false;
  const operator = h.operate();
  const ask = () =>
    h
      .run('dlq redrive --id 1')
      .then(h.current.work)
      .then(() => 'y');
  Object.assign(operator.context.terminal, { isInteractive: true, ask });

  const code = await operator.run(...'dlq discard --all --reason test'.split(' '));

  expect([code, operator.noted.join('\n')]).toEqual([2, expect.stringContaining('1 discarded, 1 already applied')]);
  expect(operator.printed.toSorted()).toEqual([
    expect.stringMatching(/^shop +1 +already applied/),
    expect.stringMatching(/^shop +2 +discarded/),
  ]);
});

it('a discard does not list an event as applied if its redrive was superseded', async () => {
  const order = { resource: () => 'one', sequence: ({ body }: { body: { at: number } }) => body.at };
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP), on: { '*': { order, handle: count } } }));
  const at = Math.floor(h.clock.now() / 1000);
  await h.send(h.current, ...[at, at, at + 1].map((each, id) => ({ body: { id, type: 'edit', at: each } })));
  const operator = h.operate();
  const ask = () =>
    h
      .run('dlq redrive --id 1')
      .then(h.current.work)
      .then(() => 'y');
  Object.assign(operator.context.terminal, { isInteractive: true, ask });

  await operator.run(...'dlq discard --all --reason test'.split(' '));

  expect(await h.json('inbox show shop 1')).toMatchObject([{ status: 'superseded' }]);
  expect(operator.printed).toEqual([expect.stringMatching(/^shop +1 +discarded/)]);
});

it('repeating --all --process-expired applies no entry of an expired batch twice', async () => {
  const h = await oneSource((r) => ({ provider: r.hmac({ ...DATED, batch: '$' }) }));
  const at = toIso(h.clock.now());
  await h.send(h.current, { body: [{ id: 'e1', type: 'paid', at }, 'unusable'] });
  await h.result();
  await h.passDays(20);
  const redrive = async (selection: string) => {
    const { code, printed } = await h.run(`dlq redrive ${selection} --process-expired --yes`);
    return { code, printed: printed.join('\n'), applied: (await h.result()).applied };
  };

  await redrive('--all');

  expect(await redrive('--all')).toEqual({ code: 2, printed: expect.stringContaining('expired batch'), applied: 1 });
  expect(await redrive('--id e1')).toMatchObject({ code: 0, applied: 2 });
});

it('--all --process-expired does not apply an entry of an expired batch that 0.24.0 has parked', async () => {
  const h = await oneSource((r) => ({ provider: r.hmac({ ...DATED, batch: '$' }) }));
  const at = toIso(h.clock.now());
  await h.send(h.earlier('0.24.0'), { body: [{ id: 'e1', type: 'paid', at }, 'unusable'] });
  await h.passDays(20);
  await h.run('dlq redrive --all --process-expired --yes');
  await h.send(h.earlier('0.24.0'), { body: [{ id: 'late', type: 'paid', at }] });
  await h.result(h.earlier('0.24.0'));

  await h.run('dlq redrive --all --process-expired --yes');
  await h.result();

  expect(await h.balances()).toEqual({ e1: 1, late: 1 });
});

it('--all --process-expired does not apply an entry of an expired batch whose key was lost meanwhile', async () => {
  const h = await aParkingShop();
  const deploy = (key: string) => h.deploy({ provider: provider({ batch: '$' }), on: { [key]: credit } });
  const redrive = (...selection: string[]) => h.oncehook('dlq', 'redrive', ...selection, '--process-expired');
  await deploy('paid');
  await h.post(`[${h.bodyOf('e1')}, "unusable"]`);
  await h.passDays(20);
  await deploy('refunded');
  await redrive('--all');

  await deploy('paid');
  await redrive('--all');
  expect(await h.balance()).toBe(100);

  await deploy('refunded');
  await redrive('--id', 'e1');
  expect((await h.oncehook('dlq', 'show', 'e1')).output).toContain('RemovedKey');
});
