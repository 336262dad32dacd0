/** Checks the files and figures that the guides to a ledger's import and rollback show, by running their scripts. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { blocksOf, rowsOf } from '../../support/docs/pages.ts';
import { openLedger } from '../../support/payments/open-ledger.ts';
import { samplesOf } from '../../support/payments/readme.ts';

const IMPORT = 'docs/guides/ledger-import-setup.md';
const RECOVERY = 'docs/reference/ledger-recovery.md';
const filesOn = (page: string) =>
  blocksOf(page).flatMap(({ language, code }) => (language === 'json' ? JSON.parse(code) : []));
const [credited] = filesOn(IMPORT);
const [exported] = filesOn(RECOVERY);
const [rolledBack] = filesOn('docs/guides/ledger-rollback-setup.md');

it("the scripts turn the guide's first file into the other two", async () => {
  const { readJson, writeJson, runScript } = await openLedger('stripe-credits');
  const lists: Record<string, object[]> = {
    payment_intents: [{ id: 'pi_1', amount: 1000 }],
    refunds: [refund('re_1', 200).data.object],
  };
  vi.stubGlobal('fetch', async (url: string) =>
    Response.json({ data: lists[url.split(/[/?]/)[4] ?? ''] ?? [], has_more: false }),
  );
  onTestFinished(() => void vi.unstubAllGlobals());
  writeJson('credited.json', credited);

  const [addFacts = '', , totals] = samplesOf("Add Stripe's facts");
  const { lines } = await runScript(addFacts);
  for (const heading of ['Rehearse the import', 'Export the ledger']) await runScript(samplesOf(heading)[0] ?? '');

  expect(lines).toEqual([totals]);
  expect([readJson('export.json'), readJson('rollback.json')]).toEqual([exported, rolledBack]);
});

it.each([0, 1])('the next event takes what row %i of the example of takenBack says', async (n) => {
  const row = rowsOf(RECOVERY, 'Export a system that keeps only balances').slice(2)[n] ?? expect.fail();
  const [, balance = 0, takenBack = 0, taken = 0] = row.map(Number);
  const { app, ledger, receiver, readBalances } = await openLedger('stripe-credits');
  const payments = { pi_1: { ...exported.payments.pi_1, granted: 500 - takenBack } };
  await app.importLedger(ledger, { balances: { ada: balance }, payments });

  await receiver.send('stripe', refund('re_1', 200));

  expect(await readBalances()).toEqual({ ada: balance - taken });
});

it.each([undefined, null, '100', 501])('the script refuses a takenBack of %j', async (takenBack) => {
  const { writeJson, runScript } = await openLedger('stripe-credits');
  vi.stubGlobal('fetch', async () => Response.json({ data: [], has_more: false }));
  onTestFinished(() => void vi.unstubAllGlobals());
  writeJson('credited.json', { ...credited, payments: { pi_1: { ...credited.payments.pi_1, takenBack } } });

  await expect(runScript(samplesOf("Add Stripe's facts")[0] ?? '')).rejects.toThrow('pi_1');
});
