import { describe, expect, it } from 'vitest';
import { MAX_ERROR_CHARACTERS } from '../../../../lambda/core/failure.ts';
import { digestFacts, findMismatch } from '../../../../lambda/core/inbox/facts.ts';
import { type Facts, type Handler, onceConsumer } from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';
import { EVENT, put, receiverOf } from '../../../support/flows/a-handler-receiver.ts';
import { credit } from '../../../support/history/a-bad-release.ts';
import { aMailer } from '../../../support/history/a-mailer.ts';
import { isHistoryCall } from '../../../support/history/test-system.ts';
import { A, aTwinLedger, B, type Books, describeFacts } from '../../../support/twin-facts.ts';

const booksWith = (step?: (key: string) => Promise<void>): Books => ({
  handlerOf: (name) => async (event, work) => {
    const payment = Object(event.body);
    name(payment, work);
    if (step !== undefined) await work.step('pay', step);
    if (payment.isPaid !== false) await credit(payment.amount)({ ...event, id: payment.shop }, work);
  },
});

describeFacts('a DynamoDB handler', async () => booksWith());

it('makes no further request for facts, and one read in an empty run', async () => {
  async function requestsOf(more: object) {
    const h = await aTwinLedger(booksWith());
    const counts = [];
    for (const [n, payment] of [A, A, B, { ...A, order: '2', isPaid: false }].entries()) {
      const before = h.stage.calls.length;
      await h.deliver(`e${n}`, 'paid', { ...payment, ...more }, 'ledger');
      counts.push(h.stage.calls.slice(before).filter((call) => !isHistoryCall(call)).length);
    }
    return counts;
  }

  expect(await requestsOf({ facts: null })).toEqual([2, 3, 3, 3]);
  expect(await requestsOf({})).toEqual([2, 3, 3, 3]);
});

it('starts no step for a mismatch, even after the name has expired', async () => {
  const keys: string[] = [];
  const h = await aTwinLedger(booksWith(async (key) => void keys.push(key)));
  await h.pay('first', A);
  await h.passDays(5);
  await h.pay('other', B);
  await h.passDays(10);

  expect([await h.pay('other', B), keys.length]).toEqual(['parked', 1]);
});

it("gives concurrent collisions one step key, and runs the loser's step again after the advised clear", async () => {
  const keys: string[] = [];
  const both = Promise.withResolvers<void>();
  const h = await aTwinLedger(booksWith(async (key) => (keys.push(key) === 1 ? both.promise : both.resolve())));
  const statuses = await Promise.all([h.pay('e0', A), h.pay('e1', B)]);
  const loser = `e${statuses.indexOf('parked')}`;
  expect(keys).toEqual([keys[0], keys[0]]);

  h.deploy((_payment, work) => work.alsoOnce('better'));
  await h.run(`inbox clear ledger ${loser} --reason step --yes`);
  await h.run(`dlq redrive --id ledger#${loser} --yes`);
  await h.workAll();

  expect([new Set(keys).size, await h.balances()]).toEqual([2, { a: 100, b: 7000 }]);
});

it.each([
  ['makes their call if both are cleared', ['b1', 'b2'], 2],
  ['books them without their call if only one is cleared', ['b1'], 1],
])('a redrive of twins that recorded a step under a shared name %s', async (_which, cleared, calls) => {
  const keys = new Set<string>();
  let isDown = true;
  const { handlerOf } = booksWith(async (key) => void keys.add(key));
  const h = await aTwinLedger({
    handlerOf: (name) => async (event, work) => {
      await handlerOf(name)(event, work);
      if (isDown) throw new Error('down');
    },
  });
  const payAll = async () => [await h.pay('a', A), await h.pay('b1', B), await h.pay('b2', B)];
  await payAll();
  isDown = false;
  expect(await payAll()).toEqual(['processed', 'parked', 'parked']);

  h.deploy((_payment, work) => work.alsoOnce('better'));
  for (const id of cleared) await h.run(`inbox clear ledger ${id} --reason step --yes`);
  for (const id of ['b2', 'b1']) {
    await h.run(`dlq redrive --id ledger#${id} --yes`);
    await h.workAll();
  }

  expect([keys.size, await h.balances()]).toEqual([calls, { a: 100, b: 7000 }]);
});

/** `a`, and the twins `b1` and `b2`, have each recorded the bank's result for `a`, and are waiting for a retry. */
async function afterASharedResult() {
  const bank = new Map<string, number>();
  let isDown = true;
  const h = await aTwinLedger({
    handlerOf: (name) => async (event, work) => {
      const payment = Object(event.body);
      name(payment, work);
      const amount = await work.step('pay', async (key) => {
        if (!bank.has(key)) bank.set(key, payment.amount);
        return Number(bank.get(key));
      });
      if (isDown) throw new Error('down');
      await credit(amount)({ ...event, id: payment.shop }, work);
    },
  });
  for (const [id, payment] of Object.entries({ a: A, b1: B, b2: B })) await h.pay(id, payment);
  isDown = false;
  return { ...h, paid: () => [...bank.values()] };
}

it.each([
  ['after a waiting twin has parked makes the missing call', true, [100, 7000], 7000],
  ["while a twin is waiting books the holder's result", false, [100], 100],
])('a rename %s', async (_when, hasParked, paid, balance) => {
  const h = await afterASharedResult();
  expect([await h.pay('a', A), await h.pay('b1', B)]).toEqual(['processed', 'parked']);
  expect((await h.run('inbox list')).printed.join('\n')).toMatch(/^failed .* ledger b2 /m);
  if (hasParked) expect(await h.pay('b2', B)).toBe('parked');

  h.deploy((_payment, work) => work.alsoOnce('better'));
  if (!hasParked) await h.pay('b2', B);
  for (const id of hasParked ? ['b1', 'b2'] : ['b1']) {
    await h.run(`inbox clear ledger ${id} --reason step --yes`);
    await h.run(`dlq redrive --id ledger#${id} --yes`);
  }
  await h.workAll();

  expect([h.paid(), await h.balances()]).toEqual([paid, { a: 100, b: balance }]);
});

it("a holder can book the parked change's result, so the procedure corrects its writes", async () => {
  const h = await afterASharedResult();

  expect([await h.pay('b1', B), await h.pay('a', A)]).toEqual(['processed', 'parked']);

  expect([h.paid(), await h.balances()]).toEqual([[100], { b: 100 }]);
});

it("parks a consumer's message whose facts differ", async () => {
  const consumer = onceConsumer<Facts>(async ({ payload }, work) => {
    work.alsoOnce('receipt', payload);
    work.write(put('a'));
  });
  const paid: Handler = async (event, work) => work.emit('mail', { amount: Object(event.body).amount });
  const receiver = await receiverOf(paid, {}, { consumer });
  const outcomes = [];

  for (const [n, amount] of [1, 1, 2].entries()) {
    await receiver.send('shop', { ...EVENT, id: `e${n}`, amount });
    outcomes.push(...(await receiver.drain()));
  }

  expect(outcomes).toMatchObject([
    { outcome: 'processed' },
    { outcome: 'duplicate' },
    { outcome: 'parked', error: { name: 'TwinMismatch', message: expect.stringContaining('inbox show outbox:') } },
  ]);
});

it.each(['events show ledger b', 'inbox show outbox: ledger#b#1'])(
  "%s prints the commands for a consumer's mismatch",
  async (show) => {
    const m = await aMailer({ hasSteps: true, name: 'receipt' });
    for (const customer of ['a', 'b']) {
      await m.deliver(customer, 'paid', { customer }, 'ledger');
      await m.pass(1);
    }

    expect((await m.run(show)).printed.join()).toMatch(
      /to redrive +npx oncehook dlq redrive --queue outbox --id '?ledger#b#1/,
    );
  },
);

const fields = (count: number, length = 1, value = 1) =>
  Object.fromEntries(Array.from({ length: count }, (_, n) => [String(n).padEnd(length, 'x'), value]));

describe('attempt', () => {
  const calling = (...all: readonly unknown[]) =>
    attempt(
      async (_event, work) => {
        for (const facts of all) work.alsoOnce('paid', facts as Facts);
        work.write(put('a'));
      },
      { body: {} },
    );

  it.each([fields(8, 32), { a: 1n, b: false, c: null, d: undefined }])('shows the facts (%#)', async (facts) => {
    expect(await calling(facts, { ...facts }, undefined)).toMatchObject({ outcome: 'committed', facts });
  });

  it.each([undefined, null, 0, 'paid'])('has no facts for the second argument %s', async (given) => {
    const attempted = await calling(given);

    expect([attempted.outcome, 'facts' in attempted]).toEqual(['committed', false]);
  });

  it.each<[string, ...unknown[]]>([
    ['1 to 8 fields', {}],
    ['1 to 8 fields', fields(9)],
    ['1 to 8 fields', ['private']],
    ['1 to 32 letters', fields(1, 33)],
    ['1 to 32 letters', { 'private@example.com': 1 }],
    ['the fact a must', { a: Number.NaN }],
    ['the fact a must', { a: Infinity }],
    ['the fact a must', { a: new Date(0) }],
    ['the fact a must', { a: { id: 'private' } }],
    ['in the first call', undefined, { a: 1 }],
    ['in the first call', { a: 1 }, { a: 2 }],
  ])('parks invalid facts with "%s" (%#)', async (message, ...calls) => {
    const { outcome, error } = await calling(...calls);

    expect([outcome, String(error)]).toEqual(['permanent', expect.stringContaining(message)]);
    expect(String(error)).not.toContain('private');
  });
});

it('keeps the stored format of digests', () => {
  for (const facts of [
    { b: null, a: 100 },
    { a: 100n, b: undefined },
  ])
    expect(digestFacts('also:#paid', facts)).toBe('a:WHbkqAyp b:VP_K8KOp');
});

it('fits the longest mismatch into a stored error', () => {
  const error = findMismatch(digestFacts('k', fields(8, 32)), digestFacts('k', fields(8, 32, 2)), 'outbox:'.repeat(99));

  expect(error?.message.length).toBeLessThanOrEqual(MAX_ERROR_CHARACTERS);
});

it('does not repeat a call that the remote service made for the parked change, if the advice is followed', async () => {
  const payouts = new Map<string, string>();
  const renamed: string[] = [];
  const h = await aTwinLedger({
    handlerOf: () => async (event, work) => {
      const { shop, amount } = Object(event.body);
      const isRenamed = renamed.includes(`paid:${shop}`);
      work.alsoOnce(isRenamed ? `paid:${shop}` : 'paid', { shop });
      if (!isRenamed)
        await work.step('pay', async (key) => {
          if (payouts.has(key)) return;
          payouts.set(key, shop);
          throw new Error('timed out');
        });
      await credit(amount)({ ...event, id: shop }, work);
    },
  });
  expect([await h.pay('b', B), await h.pay('a', A), await h.pay('b', B)]).toEqual(['failed', 'processed', 'parked']);

  renamed.push('paid:b');
  await h.follow('inbox show', 'b', 'redrive');
  await h.pay('twin', B);

  expect([[...payouts.values()], await h.balances()]).toEqual([['b'], { a: 100, b: 7000 }]);
});
