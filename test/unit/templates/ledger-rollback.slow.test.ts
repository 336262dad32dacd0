/** Runs the ledger guide's scripts through a cutover, a rollback and a second cutover, with a model of the other system. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Payment } from '../../../examples/stripe-credits/lambda/payment.ts';
import { dispute, paid, refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { loadApplyCopied, OTHER_TABLES } from '../../support/payments/apply-copied.ts';
import { LEDGERS, openLedger } from '../../support/payments/open-ledger.ts';
import { createOtherSystem } from '../../support/payments/other-system.ts';
import { recipeOf, samplesOf } from '../../support/payments/readme.ts';
import { startPglite } from '../../support/pglite.ts';

/**
 * When an event arrives. `before` and `after` reach the other system, and `during` and `again` reach the ledger. The
 * other system misses `missed` and `stuck` before its export. The ledger has not applied `stuck` and `noted` at the rollback.
 */
type Phase = 'before' | 'missed' | 'stuck' | 'during' | 'noted' | 'after' | 'again';

const earlier: Phase[] = ['before', 'missed', 'stuck', 'during', 'noted', 'after'];

const [fifth, failure] = [refund('re_1', 200), refund('re_1', 200, 'failed')];
const [lost, won] = [dispute('lost'), dispute('won')];
const prevented = (type: string) => dispute('prevented', 'du_2', { case_type: type });

/** Each account buys 500 credits. Its balances are those after the cutover, the rollback and the second cutover. */
const ACCOUNTS: Record<string, [events: Partial<Record<Phase, object[]>>, ...balances: number[]]> = {
  spender: [{ before: [paid()] }, 470, 450, 450],
  'missed purchase': [{ missed: [paid()] }, 500, 500, 500],
  'missed refund': [{ before: [paid()], missed: [fifth] }, 400, 400, 400],
  'stuck refund': [{ before: [paid()], stuck: [fifth] }, 500, 400, 400],
  'stuck win': [{ before: [paid(), lost], stuck: [won] }, 0, 500, 500],
  'refunds of an import': [{ before: [paid()], during: [fifth], again: [refund('re_2', 100)] }, 400, 400, 350],
  'refund before its purchase': [{ during: [fifth], noted: [paid()], again: [failure] }, 0, 400, 500],
  'chargeback before its purchase': [{ during: [lost], after: [paid()], again: [won] }, 0, 0, 500],
  'win before its purchase': [{ during: [lost, won], after: [paid()] }, 0, 500, 500],
  'refund that fails in the ledger': [{ during: [paid(), fifth, failure] }, 500, 500, 500],
  'refund that fails later': [{ during: [paid(), fifth], after: [failure] }, 400, 500, 500],
  'later win': [{ during: [paid(), lost], noted: [won], after: [fifth] }, 0, 400, 400],
  inquiry: [{ before: [paid()], missed: [dispute('warning_closed')] }, 500, 500, 500],
  'blocked dispute': [{ before: [paid()], missed: [prevented('block')] }, 500, 500, 500],
  'resolved dispute': [{ before: [paid()], stuck: [prevented('resolution')] }, 500, 0, 0],
  'new buyer': [{ after: [paid()], again: [fifth] }, 0, 500, 400],
};

const eventsOf = (...phases: Phase[]) =>
  Object.entries(ACCOUNTS).flatMap(([accountId, [events]], n) =>
    phases
      .flatMap((phase) => events[phase] ?? [])
      .map((event) => {
        const { id, type, data } = Object(event);
        const object = { ...data.object, payment_intent: `pi_${n}`, client_reference_id: accountId };
        return { id: `${id}_${n}`, type, data: { object } };
      }),
  );

function expectBalances(balances: Record<string, number>, column: 1 | 2 | 3, when: string): void {
  const actual = Object.keys(ACCOUNTS).map((id) => [id, balances[id] ?? 0]);
  const expected = Object.entries(ACCOUNTS).map(([id, row]) => [id, row[column]]);
  expect(Object.fromEntries(actual), when).toEqual(Object.fromEntries(expected));
}

/** Serves Stripe's lists of payment intents, refunds and disputes, as they are after these events. */
function stubStripe(events: ReturnType<typeof eventsOf>): void {
  vi.stubGlobal('fetch', async (url: string) => {
    const prefix = { payment_intents: 'checkout.', refunds: 'refund.', disputes: 'charge.' }[
      url.split(/[/?]/)[4] ?? ''
    ];
    const objects = events.filter(({ type }) => type.startsWith(prefix)).map(({ data }) => data.object);
    const latest = [...new Map(objects.map((object) => [object.payment_intent + object.id, object])).values()];
    const intents = latest.map(({ payment_intent: id, amount_total: amount }) => ({ id, amount, status: 'succeeded' }));
    return Response.json({ data: prefix === 'checkout.' ? intents : latest, has_more: false });
  });
  onTestFinished(() => void vi.unstubAllGlobals());
}

describe.each(LEDGERS)('the ledger guide, in %s', (template) => {
  it('keeps every balance and subscription through a rollback and a second cutover', async () => {
    const shop = await openLedger(template);
    const { app, receiver, ledger, pglite, read, readBalances, readJson, importCsv, exportTo, runScript } = shop;
    const other = createOtherSystem();
    const otherDb = await startPglite();
    onTestFinished(() => otherDb.close());
    await otherDb.exec(OTHER_TABLES);
    const query = otherDb.query.bind(otherDb);
    const pool = { query, connect: async () => ({ query, release: () => undefined }) };
    const sessions = eventsOf(...earlier).flatMap(({ type, data }) =>
      type.startsWith('checkout.') ? data.object : [],
    );
    const applyCopied = await loadApplyCopied(pool, sessions);

    async function sendToLedger(...phases: Phase[]): Promise<void> {
      for (const event of eventsOf(...phases)) {
        expect((await receiver.send('stripe', event)).outcome).toMatch(/^(processed|duplicate)$/);
      }
    }

    /** The model keeps the whole state, so it takes over what the guide's function has written. */
    async function sendToOther(events: ReturnType<typeof eventsOf>): Promise<void> {
      for (const event of events) if (!(await applyCopied(event))) other.handle([event]);
      const changes = await query<{ id: string; credits: number }>('delete from accounts returning *');
      for (const { id, credits } of changes.rows) other.add(id, credits);
      const records = await query<{ id: string; record: Payment }>('table records');
      for (const { id, record } of records.rows) other.payments[id] = record;
    }

    async function importTwice(...happened: Phase[]): Promise<void> {
      const payments = Object.entries(other.payments).flatMap(([id, { pack, granted }]) =>
        pack === undefined ? [] : [[id, pack.accountId, pack.credits, pack.credits - granted]],
      );
      // The guide asks for every account, even an empty one.
      for (const accountId of Object.keys(ACCOUNTS)) other.add(accountId, 0);
      stubStripe(eventsOf(...happened));
      await importCsv(
        ['account_id,balance', ...Object.entries(other.balances)].join('\n'),
        ['payment_id,account_id,credits,taken_back', ...payments].join('\n'),
      );
    }

    async function changeSubscription(id: string, status: string): Promise<void> {
      const data = { object: { id, customer: 'cus_1', status } };
      if (pglite) await receiver.send('stripe', { id: `evt_${id}`, type: 'customer.subscription.updated', data });
    }

    other.handle(eventsOf('before'));
    await importTwice('before', 'missed', 'stuck');
    await sendToLedger('missed', 'during');
    await changeSubscription('sub_sample_1', 'canceled');
    await changeSubscription('sub_sample_2', 'active');
    await app.spend(ledger, { accountId: 'spender', requestId: 'job-1', credits: 30 });
    expectBalances(await readBalances(), 1, 'after the cutover');

    await exportTo('rollback.json');
    const { accounts, payments, subscriptions = [] } = readJson('rollback.json');
    for (const { accountId, credits } of accounts) other.balances[accountId] = credits;
    for (const { paymentId, payment } of payments)
      await query('insert into records values ($1, $2)', [paymentId, payment]);
    const statuses = Object.fromEntries(subscriptions.map(({ id, status }: Record<string, string>) => [id, status]));
    expect(statuses).toEqual(pglite ? { sub_sample_1: 'canceled', sub_sample_2: 'active' } : {});
    await sendToOther(eventsOf('stuck', 'noted', 'after'));
    other.add('spender', -20);
    expectBalances(other.balances, 2, 'after the rollback');
    for (const event of eventsOf(...earlier).toReversed()) {
      await sendToOther([event]);
      expectBalances(other.balances, 2, `after a resent ${event.type}`);
    }

    const [psql = ''] = samplesOf('Import again after a rollback');
    await (pglite ? pglite.exec(psql.split("'")[1] ?? '') : runScript(recipeOf('empty'), 'Shop'));
    await importTwice(...earlier);
    await sendToLedger('again');
    expectBalances(await readBalances(), 3, 'after the second cutover');
    // The active subscription may have been canceled since the rollback, and then has no further event.
    if (pglite) expect(await read('subscriptions')).toEqual([]);
    // The inbox still knows the events of the first attempt.
    await sendToLedger(...earlier);
    expectBalances(await readBalances(), 3, 'after resending to the ledger');
    const totals: Record<string, number> = {};
    for (const id of Object.keys(ACCOUNTS)) {
      for await (const { change } of app.statement(ledger, id)) totals[id] = (totals[id] ?? 0) + change;
    }
    expectBalances(totals, 3, 'the sums of the entries');
  });
});

it('applyCopied takes a refund from an account whose table has a check and another required column', async () => {
  const db = await startPglite();
  onTestFinished(() => db.close());
  const query = db.query.bind(db);
  const applyCopied = await loadApplyCopied({ query, connect: async () => ({ query, release: () => undefined }) });
  const record = { pack: { accountId: 'ada', credits: 500, amount: 1000 }, refunds: {}, disputes: {}, granted: 500 };
  await db.exec(`${OTHER_TABLES} alter table accounts add name text not null, add check (credits >= 0)`);
  await query("insert into accounts values ('ada', 500, 'Ada')");
  await query("insert into records values ('pi_1', $1)", [record]);

  await applyCopied({ type: 'refund.created', data: { object: { id: 're_1', payment_intent: 'pi_1', amount: 100 } } });

  expect((await query('select credits from accounts')).rows).toEqual([{ credits: 450 }]);
});
