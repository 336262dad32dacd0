/** Checks the files that the guide to a ledger's import and rollback shows, by running its tasks. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { blocksOf } from '../../support/docs/pages.ts';
import { openLedger } from '../../support/payments/open-ledger.ts';

const [balancesCsv = '', paymentsCsv = '', rolledBack = ''] = blocksOf('docs/guides/ledger-import.md').flatMap(
  ({ language, code }) => (['csv', 'json'].includes(language) ? code : []),
);
const exported = {
  balances: { ada: 400 },
  payments: {
    pi_1: {
      pack: { accountId: 'ada', credits: 500, amount: 1000 },
      refunds: { re_1: 200 },
      disputes: {},
      granted: 400,
    },
  },
};

it("importing the guide's CSV files and then exporting gives its JSON file", async () => {
  const { readJson, importCsv, exportTo } = await openLedger('stripe-credits');
  const lists: Record<string, object[]> = {
    payment_intents: [{ id: 'pi_1', amount: 1000, status: 'succeeded' }],
    refunds: [refund('re_1', 200).data.object],
  };
  vi.stubGlobal('fetch', async (url: string) =>
    Response.json({ data: lists[url.split(/[/?]/)[4] ?? ''] ?? [], has_more: false }),
  );
  onTestFinished(() => void vi.unstubAllGlobals());

  await importCsv(balancesCsv, paymentsCsv);
  await exportTo('rollback.json');

  expect(readJson('rollback.json')).toEqual(JSON.parse(rolledBack));
});

it.each([
  [400, 100, 0],
  [500, 0, 100],
])('with a balance of %i and a takenBack of %i, the next event takes %i', async (balance, takenBack, taken) => {
  const { app, ledger, receiver, readBalances } = await openLedger('stripe-credits');
  const payments = { pi_1: { ...exported.payments.pi_1, granted: 500 - takenBack } };
  await app.importLedger(ledger, { balances: { ada: balance }, payments });

  await receiver.send('stripe', refund('re_1', 200));

  expect(await readBalances()).toEqual({ ada: balance - taken });
});

it.each(['', 'NULL', '-100', '501'])('prepare refuses a taken_back of %j', async (takenBack) => {
  const { importCsv } = await openLedger('stripe-credits');
  vi.stubGlobal('fetch', async () => Response.json({ data: [], has_more: false }));
  onTestFinished(() => void vi.unstubAllGlobals());

  await expect(importCsv(balancesCsv, paymentsCsv.replace('100', takenBack))).rejects.toThrow(/row 2: .*taken_back/);
});
