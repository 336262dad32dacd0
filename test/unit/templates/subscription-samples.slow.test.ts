/** Runs the samples that grant credits for invoices, and that sell a plan. */
import { readFileSync, writeFileSync } from 'node:fs';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { marshall } from '@aws-sdk/util-dynamodb';
import { expect, it, vi } from 'vitest';
import { refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { LEDGERS, openLedger } from '../../support/payments/open-ledger.ts';
import { invoiceFiles, samplesOf } from '../../support/payments/readme.ts';
import { copyTemplate } from '../../support/payments/template.ts';

const ordersOf = <Item>(items: readonly Item[]): Item[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, n) => ordersOf(items.toSpliced(n, 1)).map((rest) => [item, ...rest]));

/** Copies a ledger, and edits it as the guide to subscriptions says. */
function withInvoices(template: (typeof LEDGERS)[number]): string {
  const project = copyTemplate(template);
  const files = invoiceFiles(template, (file) => readFileSync(`${project}/${file}`, 'utf8'));
  for (const [file, code] of Object.entries(files)) writeFileSync(`${project}/${file}`, code);
  return project;
}

function eventsOf(name: string) {
  const parent = { subscription_details: { metadata: { account_id: name, credits: '500' } } };
  const invoice = { id: `in_${name}`, billing_reason: 'subscription_cycle', amount_paid: 1000, parent };
  const payment = { payment_intent: `pi_${name}` };
  const refunded = (id: string, status?: string) => ({ ...refund(id, 200, status).data.object, ...payment });
  const event = (type: string, object: object) => ({ type, data: { object } });
  return {
    ordered: [
      event('invoice.paid', invoice),
      event('invoice_payment.paid', { invoice: invoice.id, payment }),
      event('refund.created', refunded('re_1')),
    ],
    others: [
      event('refund.failed', refunded('re_2', 'failed')),
      event('refund.created', refunded('re_2')),
      event('invoice.paid', { ...invoice, id: `in_other_${name}`, billing_reason: 'manual', parent: null }),
    ],
  };
}

it.each(LEDGERS)("%s takes a refund from its invoice's credits, in any order or all at once", async (template) => {
  const { receiver, readBalances } = await openLedger(template, withInvoices(template));
  let count = 0;
  const send = (event?: object) => receiver.send('stripe', { id: `evt_${count++}`, ...event });
  const orders = ordersOf([0, 1, 2]);

  for (const order of orders) {
    const { ordered, others } = eventsOf(order.join(''));
    for (const n of order) await send(ordered[n]);
    expect((await readBalances())[order.join('')]).toBe(400);
    for (const event of [...others, ...ordered]) await send(event);
  }
  await Promise.all(Object.values(eventsOf('together')).flat().map(send));
  await receiver.drain();

  expect(Object.values(await readBalances())).toEqual(Array(orders.length + 1).fill(400));
  expect([receiver.parked, receiver.outcomes.flatMap(({ warnings = [] }) => warnings)]).toEqual([[], []]);
});

it.each(LEDGERS)("%s credits an update's whole period, and parks its other charges", async (template) => {
  const project = withInvoices(template);
  const file = `${project}/lambda/invoices.ts`;
  const correction = "= { in_corrected: { credits: '70' }, in_bare: { account_id: 'bob', credits: '9' } };";
  writeFileSync(file, readFileSync(file, 'utf8').replace('= {};', correction));
  const { receiver, readBalances } = await openLedger(template, project);
  const plan = (amount: number, proration = false) => ({
    amount,
    parent: { subscription_item_details: { proration } },
  });
  const fee = { amount: 300, parent: { invoice_item_details: { proration: false } } };

  for (const [name, data, outcome, changes = {}] of [
    ['trialEnded', [fee, plan(1000)], 'processed'],
    ['trialExtended', [plan(0)], 'processed'],
    ['onlyFee', [fee, plan(0)], 'parked'],
    ['upgrade', [plan(-500, true), plan(1000)], 'parked'],
    ['yearlyToMonthly', [plan(-9000, true), plan(1000)], 'parked'],
    ['downgrade', [plan(-900, true), plan(400, true)], 'processed'],
    ['olderApiVersion', [{ amount: 1000 }], 'parked', { parent: undefined }],
    ['corrected', [plan(600, true)], 'processed'],
    ['bare', [plan(1000)], 'processed', { parent: { subscription_details: { metadata: null } } }],
  ] as const) {
    const subtotal = data.reduce((sum: number, { amount }) => sum + amount, 0);
    const update = {
      billing_reason: 'subscription_update',
      subtotal,
      amount_paid: Math.max(0, subtotal),
      lines: { data },
    };
    const object = { ...eventsOf(name).ordered[0]?.data.object, ...update, ...changes };
    const result = await receiver.send('stripe', { id: `evt_${name}`, type: 'invoice.paid', data: { object } });
    expect(result.outcome, name).toBe(outcome);
  }

  expect(await readBalances()).toEqual({ trialEnded: 500, corrected: 70, bob: 9 });
});

it.each([
  ['no subscription', [], [], [14]],
  ['one that has ended', [{ status: 'canceled' }], [], [undefined]],
  ['a failed renewal', [{ status: 'past_due' }], [], []],
  ['a failed first debit', [{ status: 'active', isUnpaid: true }], ['sub_1'], [undefined]],
])("billing's sell creates the right sessions for an account with %s", async (_, stored, canceled, trials) => {
  const file = `${copyTemplate('stripe-billing')}/app/sell.ts`;
  writeFileSync(file, samplesOf('Sell a plan', 'examples/stripe-billing/README.md')[0] ?? '');
  const { sell } = await import(file);
  const Items = stored.map((item) => marshall({ sk: 'sub_1', plans: [], ...item }));
  const client = Object.assign(new DynamoDBClient(), { send: async () => ({ Items }) });
  const [cancel, create] = [vi.fn(), vi.fn(async (_session) => ({ url: 'checkout' }))];
  const stripe = { subscriptions: { cancel }, checkout: { sessions: { create } } };

  await sell(stripe, { client, table: 'billing' }, 'ada', 'price_1', 14);

  expect(cancel.mock.calls).toEqual(canceled.map((id) => [id, { prorate: false }]));
  expect(create.mock.calls.map(([session]) => session.subscription_data)).toEqual(
    trials.map((days) => ({ metadata: { account_id: 'ada' }, trial_period_days: days })),
  );
});
