import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grant } from '../app/grant.ts';
import { importLedger } from '../app/import-ledger.ts';
import { readPayment, replacePayment } from '../app/import-store.ts';
import { requiresCredits } from '../lambda/handlers.ts';
import type { Payment } from '../lambda/payment.ts';
import { dispute, imported, invalidImports, paid, refund } from './scenarios.ts';
import { assertBalances, linesOf, move, send, shop, take } from './shop.ts';

const exported = { balances: { ada: 400, bob: -30, cy: 0 }, payments: { pi_1: imported } };

test('an import that is repeated after traffic has begun changes no balance', async () => {
  await send(paid({ id: 'cs_2', payment_intent: 'pi_2' }));
  assert.deepEqual(await importLedger(shop.ledger, exported), []);
  await send(paid(), refund('re_2', 100));
  await take('job-1', 50);
  await assertBalances({ ada: 800, bob: -30, cy: 0 });

  assert.deepEqual(await importLedger(shop.ledger, exported), ['pi_1']);
  await send(paid(), refund('re_2', 100));

  await assertBalances({ ada: 800, bob: -30, cy: 0 });
});

for (const [record, events] of Object.entries({ 'no record': [], 'a record': [refund('re_1', 200)] })) {
  test(`an import that read ${record} starts again if the purchase commits before its write`, async () => {
    await send(...events);
    shop.beforeNextWrite(() => send(paid()));

    const existing = await importLedger(shop.ledger, { balances: { ada: 400 }, payments: { pi_1: imported } });

    assert.deepEqual(existing, ['pi_1']);
    await assertBalances({ ada: 400 });
  });
}

test('an import of a changed balance throws before it grants or records anything', async () => {
  await importLedger(shop.ledger, { balances: { ada: 0 }, payments: {} });

  const newer = { ...exported, balances: { bob: 500, ada: 400 } };
  await assert.rejects(importLedger(shop.ledger, newer), /ada .* different amount.* has had no event.* empty it/);
  await send(paid());

  await assertBalances({ ada: 500 });
});

const withPayment = (changes: object) => ({ payments: { pi_1: { ...imported, ...changes } } });
const withPack = (changes: object) => withPayment({ pack: { ...imported.pack, ...changes } });

/** Imports `ada` with one payment, which accounts for her whole balance. */
const importAt = (amount: number, changes: Partial<Payment> = {}) => {
  const payment = { pack: { ...imported.pack, amount }, refunds: {}, disputes: {}, granted: 500, ...changes };
  return importLedger(shop.ledger, { balances: { ada: payment.granted }, payments: { pi_1: payment } });
};

test('a malformed payment imports nothing', async () => {
  for (const payment of invalidImports) {
    const mistake: object = { payments: { pi_0: imported, pi_1: payment } };
    await assert.rejects(importLedger(shop.ledger, { ...exported, ...mistake }), /malformed.*pi_1/);
  }

  await assertBalances({});
});

const mistakes: [name: string, mistake: object, error: RegExp][] = [
  ['a balance as text', { balances: { ada: 400, bob: '500' } }, /balances.bob must be a whole number/],
  ['balances in an array', { balances: [400] }, /balances must be a plain object/],
  ['a NUL in an account', { balances: { ada: 400, 'b\0': 1 } }, /key "b\\u0000" of balances/],
  ['a very long account', { balances: { ada: 400, ['b'.repeat(501)]: 1 } }, /1 to 500 characters/],
  ['no payments', { payments: undefined }, /payments must be a plain object/],
  ['payments in a Map', { payments: new Map([['pi_1', imported]]) }, /payments must be a plain object/],
  ["a payment under its charge's ID", { payments: { ch_1: imported } }, /key "ch_1" of payments/],
  ["a paid order under its session's ID", { payments: { cs_1: imported } }, /cs_1.pack.amount must be 0/],
  ['an empty price', withPack({ amount: 0 }), /pi_1.pack.amount/],
  ['a decimal price', withPack({ amount: 49.99 }), /pi_1.pack.amount .* minor units/],
  ['a price below a refund', withPack({ amount: 199 }), /pi_1.pack.amount .* re_1/],
  ['no credits', withPack({ credits: 0 }), /pi_1.pack.credits must be a positive/],
  ['a debit without its refund', withPayment({ refunds: {} }), /pi_1.granted must be equal to pack.credits/],
  ['cents in granted', withPayment({ granted: 800 }), /pi_1.granted must be at most pack.credits/],
  ['a double credit', withPayment({ refunds: {}, granted: 1000 }), /pi_1.granted .* correct the balance too/],
  ['an unknown account', withPack({ accountId: 'cus_1' }), /pi_1.pack.accountId .* as 0/],
  ["a refund under its charge's ID", withPayment({ refunds: { ch_1: 200 } }), /key "ch_1" of payments.pi_1.refunds/],
  ['refunds in a Map', withPayment({ refunds: new Map([['re_1', 200]]) }), /pi_1.refunds must be a plain/],
  ["a dispute under its charge's ID", withPayment({ disputes: { ch_1: false } }), /"ch_1" of payments.pi_1.disputes/],
];

for (const [name, mistake, error] of mistakes) {
  test(`an export with ${name} imports nothing, and the error names the field`, async () => {
    await assert.rejects(importLedger(shop.ledger, { ...exported, ...mistake }), error);

    await assertBalances({});
  });
}

test('an import accepts the IDs of bank refunds, and ignores unknown fields', async () => {
  const createdAt = new Date();
  const changes = {
    createdAt,
    pack: { ...imported.pack, createdAt },
    refunds: { pyr_1: 200 },
    disputes: { dp_1: true },
  };

  await importLedger(shop.ledger, { balances: { ada: 400 }, ...withPayment(changes) });
  await send(paid(), refund('pyr_1', 200));

  await assertBalances({ ada: 400 });
});

test('an import debits a refund that arrived before it', async () => {
  await send(refund('re_1', 200));

  assert.deepEqual(await importAt(1000), []);
  await send(paid());

  assert.deepEqual(await linesOf('ada'), ['grant import: 500', 'pi_1 import: -100']);
  await assertBalances({ ada: 400 });
});

test('an import after a purchase credits it once, and debits a refund that only the export has', async () => {
  await send(paid());

  for (const _ of [1, 2]) await importAt(1000, imported);

  assert.deepEqual(await linesOf('ada'), ['grant import: 400', 'pi_1 import: -500', 'pi_1 purchase: 500']);
  await assertBalances({ ada: 400 });
});

for (const events of [[], [paid()], [refund('re_1', 200)]]) {
  test(`simultaneous imports count once after ${events[0]?.type ?? 'no event'}`, async () => {
    await send(...events);

    await Promise.all([importAt(1000), importAt(1000)]);
    await send(refund('re_1', 200));

    await assertBalances({ ada: 400 });
  });
}

const finalFacts: [name: string, event: object, exported: Partial<Payment>][] = [
  ["an event's failed refund", refund('re_1', 200, 'failed'), { refunds: { re_1: 200 }, granted: 400 }],
  ["an export's failed refund", refund('re_1', 200), { refunds: { re_1: 0 } }],
  ["an event's won dispute", dispute('won'), { disputes: { du_1: false }, granted: 0 }],
  ["an export's won dispute", dispute('lost'), { disputes: { du_1: true } }],
];

for (const [name, event, facts] of finalFacts) {
  test(`an import treats ${name} as final`, async () => {
    await send(paid(), event);

    await importAt(1000, facts);

    await assertBalances({ ada: 500 });
  });
}

test('an import takes back a chargeback that only the export has', async () => {
  await send(paid());

  await importAt(1000, { disputes: { du_1: false }, granted: 0 });

  await assertBalances({ ada: 0 });
});

/** Writes the record of `pi_1`, and changes no balance. */
async function writeRecord(changes: object): Promise<void> {
  const payment = { ...imported, refunds: {}, granted: 500, ...changes };
  assert.ok(await replacePayment(shop.ledger, 'pi_1', await readPayment(shop.ledger, 'pi_1'), payment, 0));
}

test('a later export is refused after an interrupted import', async () => {
  await writeRecord({ disputes: { du_1: false }, granted: 0, imported: 0 });

  await assert.rejects(importAt(1000, { disputes: { du_1: true } }), /import the first export again/);

  await assertBalances({});
});

test('a payment that contradicts its event keeps the payments before it from being imported', async () => {
  await send(paid({ client_reference_id: 'bob' }));
  const payments = { pi_0: imported, pi_1: imported };

  await assert.rejects(importLedger(shop.ledger, { balances: { ada: 800 }, payments }), /must be of bob/);

  assert.equal(await readPayment(shop.ledger, 'pi_0'), undefined);
});

test('an import refuses a malformed record', async () => {
  await writeRecord({ granted: '500' });

  await assert.rejects(importAt(1000), /record of pi_1 .* malformed/);

  await assertBalances({});
});

test('a purchase is counted once if its import follows that of the balance', async () => {
  await send(paid());
  await importLedger(shop.ledger, { balances: { ada: 500 }, payments: {} });

  await importAt(1000);

  await assertBalances({ ada: 500 });
});

test('a session without credits adds none, and requiresCredits parks it unless it is imported', async () => {
  const { outcome } = await shop.hooks.send('stripe', paid({ metadata: {} }));
  assert.equal(outcome, requiresCredits ? 'parked' : 'processed');
  await assertBalances({});

  await importAt(1000);
  await send(paid({ metadata: {} }));

  await assertBalances({ ada: 500 });
});

test('an import that contradicts the account or price of a purchase imports nothing', async () => {
  await send(paid({ client_reference_id: 'bob' }));

  await assert.rejects(importAt(1000), /pi_1.pack must be of bob/);
  await move('bob', 'ada');
  await assert.rejects(importAt(10), /amount 1000/);

  await assertBalances({ ada: 500, bob: 0 });
});

/** An export that puts `pi_1` on this account, which has spent 200 of its 500 credits. */
const exportOf = (accountId: string) => ({
  balances: { [accountId]: 300 },
  payments: { pi_1: { pack: { ...imported.pack, accountId }, refunds: {}, disputes: {}, granted: 500 } },
});
const OTHER_ACCOUNT = /pi_1 was imported for another account/;

async function transfer(from: string, to: string, credits: number): Promise<void> {
  await grant(shop.ledger, { accountId: from, requestId: 'wrong-id', credits: -credits });
  await grant(shop.ledger, { accountId: to, requestId: 'wrong-id', credits });
}

for (const [state, prepare] of Object.entries({
  'has finished': () => importLedger(shop.ledger, exportOf('42')),
  'was interrupted': () => writeRecord({ ...exportOf('42').payments.pi_1, imported: 500 }),
  'has finished, and its payment was moved': async () => {
    await importLedger(shop.ledger, exportOf('42'));
    await move('42', '0042');
  },
})) {
  test(`corrected account IDs are refused if the first import ${state}, and the remedy works`, async () => {
    await prepare();
    const before = await shop.readAccounts();
    await assert.rejects(importLedger(shop.ledger, exportOf('0042')), OTHER_ACCOUNT);
    assert.deepEqual(await shop.readAccounts(), before);

    for (const _ of [1, 2]) {
      await importLedger(shop.ledger, exportOf('42'));
      await move('42', '0042');
      await transfer('42', '0042', -200);
    }

    await assertBalances({ '42': 0, '0042': 300 });
    await assert.rejects(importLedger(shop.ledger, exportOf('0042')), OTHER_ACCOUNT);
    await send(refund('re_1', 200));
    await assertBalances({ '42': 0, '0042': 200 });
  });
}

test('an export that moves a payment between imported accounts is refused, and the remedy works', async () => {
  const balances = { ada: 0, bob: 300 };
  await importLedger(shop.ledger, { ...exportOf('ada'), balances });

  await assert.rejects(importLedger(shop.ledger, { ...exportOf('bob'), balances }), OTHER_ACCOUNT);
  await move('ada', 'bob');
  await transfer('bob', 'ada', 500);
  await send(refund('re_1', 200));

  await assertBalances({ ada: 0, bob: 200 });
});

test('an export that moves a payment with its balance gets the error for the account', async () => {
  await importLedger(shop.ledger, { ...exportOf('ada'), balances: { ada: 300, bob: 0 } });

  const corrected = { ...exportOf('bob'), balances: { ada: 0, bob: 300 } };
  await assert.rejects(importLedger(shop.ledger, corrected), OTHER_ACCOUNT);

  await assertBalances({ ada: 300, bob: 0 });
});

test('an interrupted import whose payment was moved can be finished after moving it back', async () => {
  await writeRecord({ imported: 500 });
  await move('ada', 'bob');
  await send(refund('re_1', 200));
  await assert.rejects(importAt(1000), /move the payment back/);

  await move('bob', 'ada');
  await importAt(1000);
  await move('ada', 'bob');

  await assertBalances({ ada: 0, bob: 400 });
});

test('an import can be finished if its purchase was moved to the exported account before it began', async () => {
  await send(paid({ client_reference_id: 'bob' }));
  await move('bob', 'ada');
  // An import writes this before the balance.
  const record = { ...exportOf('ada').payments.pi_1, imported: 500 };
  assert.ok(await replacePayment(shop.ledger, 'pi_1', await readPayment(shop.ledger, 'pi_1'), record, -500));

  await importAt(1000);

  await assertBalances({ ada: 500, bob: 0 });
});

test('an import without a balance cannot take back a purchase', async () => {
  await send(paid());

  await assert.rejects(importLedger(shop.ledger, { balances: {}, payments: { pi_1: imported } }), /Leave out/);

  await assertBalances({ ada: 500 });
});

test('a later export is refused, even with an equal balance or none', async () => {
  await importAt(1000);
  const pi_2 = { ...imported, refunds: {}, granted: 500 };
  const pi_1 = { ...imported, refunds: { re_1: 1000 }, granted: 0 };

  await assert.rejects(importLedger(shop.ledger, { balances: { ada: 500 }, payments: { pi_1, pi_2 } }), /later export/);
  await assert.rejects(importLedger(shop.ledger, { balances: {}, payments: { pi_2 } }), /pi_2.* same export/);
  await send(refund('re_1', 1000), paid({ id: 'cs_2', payment_intent: 'pi_2' }));

  await assertBalances({ ada: 500 });
});

test("an import that contradicts an earlier refund's amount imports nothing", async () => {
  await send(refund('re_1', 200));

  await assert.rejects(importAt(1000, { refunds: { re_1: 2 } }), /pi_1.refunds.re_1 must be 200/);

  await assertBalances({});
});

const correct = (changes: object) => importLedger(shop.ledger, { balances: {}, ...withPayment(changes) });

test('an import does not overwrite recorded refunds with amounts that contradict its own granted', async () => {
  await importAt(1000);
  await send(refund('re_1', 200), refund('re_2', 300));

  for (const wrong of [3, 500, 800]) {
    const refunds = { re_1: 200, re_2: wrong };
    await assert.rejects(correct({ refunds, granted: 250 }), /pi_1.refunds.re_2 must be 300/);
    await assert.rejects(correct({ refunds, disputes: { du_1: false }, granted: 0 }), /re_2 must be 300/);
  }
  const chargedBack = { refunds: { re_1: 200, re_2: 3 }, disputes: { du_1: false }, granted: 398 };
  await assert.rejects(correct(chargedBack), /re_2 must be 300/);

  await assertBalances({ ada: 250 });
});

test('a granted of 0 does not confirm refunds that add up to more than the price', async () => {
  await importAt(1000);
  await send(refund('re_1', 200), refund('re_2', 800));

  await assert.rejects(correct({ refunds: { re_1: 200, re_2: 1000 }, granted: 0 }), /re_2 must be 800/);
  await send(refund('re_1', 200, 'failed'));

  await assertBalances({ ada: 100 });
});

test('a refund can be corrected to the whole price', async () => {
  await importAt(1000, { refunds: { re_1: 10 }, granted: 0 });

  await importAt(1000, { refunds: { re_1: 1000 }, granted: 0 });
  await send(refund('re_1', 1000));

  await assertBalances({ ada: 0 });
});

test('a wrong refund that the other system did not debit is corrected as the error says', async () => {
  await importAt(1000, { refunds: { re_1: 2 } });
  await assert.rejects(importAt(1000, { refunds: { re_1: 200 } }), /granted to 400/);

  await importLedger(shop.ledger, { balances: { ada: 500 }, ...withPayment({ granted: 400 }) });
  await importAt(1000, { refunds: { re_1: 200 } });
  await send(refund('re_1', 200));

  await assertBalances({ ada: 400 });
});

test('an import whose price is below an earlier refund imports nothing', async () => {
  await send(refund('re_1', 980));

  await assert.rejects(importAt(49), /pi_1.pack.amount .* re_1/);

  await assertBalances({});
});

test("a refund that the other system did not debit waits for the payment's next event", async () => {
  await importAt(1000, { refunds: { re_1: 200 } });
  await importAt(1000, { refunds: { re_1: 200 } });
  await assertBalances({ ada: 500 });

  await send(refund('re_1', 200));

  await assertBalances({ ada: 400 });
});

test('a refund above the price is parked, and counts once an import has corrected the price', async () => {
  await importAt(49);
  assert.equal((await shop.hooks.send('stripe', refund('re_1', 980))).outcome, 'parked');
  await assertBalances({ ada: 500 });

  await importAt(4900);
  await send(refund('re_1', 980));

  await assertBalances({ ada: 400 });
});

test('a refund is parked if it exceeds the price or differs from its record, but not for the sum of refunds', async () => {
  await importAt(1000, imported);

  for (const body of [refund('re_1', 201), refund('re_2', 1001)]) {
    assert.equal((await shop.hooks.send('stripe', body)).outcome, 'parked');
  }
  await send(refund('re_3', 1000), refund('re_3', 1000, 'failed'), refund('re_3', 1000));

  await assertBalances({ ada: 400 });
});

test("a corrected price is booked to the payment's current account, and its credits stay", async () => {
  await importAt(100_000);
  await send(refund('re_1', 200));
  await move('ada', 'bob');

  await importAt(1000, { pack: { ...imported.pack, credits: 900 }, refunds: { re_1: 200 } });

  await assertBalances({ ada: 0, bob: 400 });
});

test('a price in the wrong unit is corrected together with its refunds, except one that has failed', async () => {
  await importAt(10, { refunds: { re_1: 2, re_2: 1 }, granted: 350 });
  await send(refund('re_2', 100, 'failed'));

  await importAt(1000, { refunds: { re_1: 200, re_2: 100 }, granted: 350 });
  await send(refund('re_1', 200));

  await assertBalances({ ada: 400 });
});

test('a refund that was imported too high and has failed since is corrected as the error says', async () => {
  await importAt(100_000, { refunds: { re_1: 20_000 }, granted: 400 });
  await assert.rejects(importAt(1000, { refunds: { re_1: 0 }, granted: 400 }), /re_1.* even if it has failed/);

  await importAt(1000, imported);
  await send(refund('re_1', 200, 'failed'));

  await assertBalances({ ada: 500 });
});

test("a refund's amount can be corrected after the price, even after an export that has 0 for it", async () => {
  await importAt(10, { refunds: { re_1: 2 }, granted: 400 });

  for (const amount of [2, 0, 200]) await importAt(1000, { refunds: { re_1: amount }, granted: 400 });

  await assertBalances({ ada: 400 });
});
