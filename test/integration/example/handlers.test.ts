/** The released behavior of the example that `test/app/` leaves out, so that an owner can delete the other sources. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { countCommits } from '../../../lambda/handlers/count-commits.ts';
import { credit } from '../../../lambda/handlers/credit.ts';
import { creditInvoice, type InvoicePaid } from '../../../lambda/handlers/credit-invoice.ts';
import { creditSlip } from '../../../lambda/handlers/credit-slip.ts';
import { setPlan } from '../../../lambda/handlers/set-plan.ts';
import { attempt, attemptMessage } from '../../../lambda/testing.ts';
import { consumer, sources } from '../../../lambda/webhooks.ts';
import { testReceiver } from '../../../packages/local/testing/test-receiver.ts';

const creditOf = (account: string, amount: number | bigint) => ({
  writes: [
    {
      Update: {
        TableName: 'accounts',
        Key: { accountId: account },
        UpdateExpression: 'ADD balance :amount, entries :one',
        ExpressionAttributeValues: { ':amount': amount, ':one': 1 },
      },
    },
  ],
  messages: [{ topic: 'receipt.requested', payload: { account, amount }, group: undefined }],
  result: { account },
});

const invoice = (changes: Partial<InvoicePaid['data']['object']>): InvoicePaid => ({
  data: { object: { id: 'in_1', customer: 'cus_1', currency: 'eur', amount_paid: 4900, ...changes } },
});

describe('the example application', () => {
  it.each(['4900', undefined])('fails permanently for an invoice with the amount %j', async (amount) => {
    const attempted = await attempt(creditInvoice, { body: invoice({ amount_paid: amount as never }) });

    expect(attempted).toMatchObject({ outcome: 'permanent', writes: [], messages: [] });
  });

  it('makes the same changes for an invoice as the shared function credit', async () => {
    const { writes, messages } = await attempt(async (_event, work) => credit(work, 'cus_1', 4900, 'eur'), {
      body: {},
    });

    expect(await attempt(creditInvoice, { body: invoice({}) })).toMatchObject({ writes, messages });
  });

  it('keeps every digit of a large amount', async () => {
    const amount = 9_007_199_254_740_993n;

    expect(await attempt(creditInvoice, { body: invoice({ amount_paid: amount }) })).toMatchObject({
      writes: [{ Update: { ExpressionAttributeValues: { ':amount': amount } } }],
      messages: [{ payload: { amount } }],
    });
  });

  it.each([1999, -1, 0, 100_000_000_000_001])(
    'passes an amount of %d minor units through unchanged',
    async (amount) => {
      const attempted = await attempt(creditSlip, { body: { data: { slip: 'S-1', account: 'a', amount } } });

      expect(attempted.messages).toMatchObject([{ payload: { amount } }]);
    },
  );

  it.each([19.99, '19.99', '1999', '1e3', '', null, undefined, Number.NaN, 2 ** 53])(
    'fails permanently for the invalid amount %j',
    async (amount) => {
      const attempted = await attempt(creditSlip, {
        body: { data: { slip: 'S-1', account: 'a', amount: amount as never } },
      });

      expect(attempted).toMatchObject({ outcome: 'permanent', writes: [], messages: [] });
    },
  );

  it('counts the commits of a push', async () => {
    const body = { repository: { full_name: 'borogove/tea-cosy' }, commits: [{ distinct: true }, { distinct: true }] };

    expect(await attempt(countCommits, { body })).toMatchObject(creditOf('repo:borogove/tea-cosy', 2));
  });

  it('neither counts nor requests a receipt for commits that were pushed before', async () => {
    const body = { repository: { full_name: 'borogove/tea-cosy' }, commits: [{ distinct: false }] };

    expect(await attempt(countCommits, { body })).toMatchObject({ outcome: 'committed', writes: [], messages: [] });
  });

  it('credits the account that a slip.credited event names', async () => {
    expect(
      await attempt(creditSlip, { body: { data: { slip: 'S-1', account: 'acct-1', amount: 250 } } }),
    ).toMatchObject(creditOf('acct-1', 250));
  });

  it('credits two events for one slip once, and parks a slip without its number', async () => {
    const receiver = await testReceiver({ sources, tables: { accounts: { partitionKey: 'accountId' } } });
    onTestFinished(receiver.close);

    const outcomes: unknown[] = [];
    for (const slip of ['S-1', 'S-1', 'S-2', undefined]) {
      const body = { type: 'slip.credited', data: { slip, account: 'a', amount: 5 } };
      outcomes.push((await receiver.send('bazaar', body, { id: `msg_${outcomes.length}` })).outcome);
    }

    expect(outcomes).toEqual(['processed', 'duplicate', 'processed', 'parked']);
    expect(receiver.items('accounts')).toMatchObject([{ balance: 10 }]);
  });

  it("sets the plan, guarded by the event's sequence", async () => {
    const rule = {
      handle: setPlan,
      order: { resource: () => 'acct-1', sequence: () => 7 },
    };

    const attempted = await attempt(rule, { body: { data: { account: 'acct-1', plan: 'pro', sequence: 7 } } });

    expect(attempted).toMatchObject({
      outcome: 'committed',
      order: { resource: 'acct-1', sequence: '7', tie: 'drop' },
      writes: [{ Update: { ExpressionAttributeValues: { ':plan': 'pro' } } }],
      messages: [],
    });
  });
});

describe('the example consumer', () => {
  it('counts a receipt for the message that crediting an account emits', async () => {
    const { messages } = await attempt(async (_event, work) => credit(work, 'acct-1', 5), { body: {} });
    const [message] = messages;

    const attempted = await attemptMessage(consumer, { payload: message?.payload as { readonly account: string } });

    expect(attempted).toMatchObject({
      outcome: 'committed',
      writes: [
        {
          Update: {
            TableName: 'accounts',
            Key: { accountId: 'acct-1' },
            UpdateExpression: 'ADD receipts :one',
            ExpressionAttributeValues: { ':one': 1 },
          },
        },
      ],
    });
  });
});
