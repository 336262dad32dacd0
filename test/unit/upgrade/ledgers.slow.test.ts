/** Opens the rows that both ledgers of 0.11.0 wrote, and a file that `prepare` of 0.23.1 wrote. */
import { describe, expect, it } from 'vitest';
import { refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { textOf } from '../../support/docs/pages.ts';
import { LEDGERS, openLedger, type Rows } from '../../support/payments/open-ledger.ts';

/** Each account has one payment of 500 credits for 10.00, and is named after its history. */
const {
  exported,
  rows,
}: { exported: { balances: Record<string, number>; payments: Record<string, object> }; rows: Rows } = JSON.parse(
  textOf('test/golden/ledger-0.11.0.json'),
);

const PREPARED = {
  savedAt: '2026-12-01T00:00:00.000Z',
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

describe.each(LEDGERS)('%s', (template) => {
  it('repeats the import of records that have no mark without a change, and books a later refund', async () => {
    const { app, ledger, receiver, seed, readBalances } = await openLedger(template);
    await seed(rows);
    await expect(app.importLedger(ledger, exported)).rejects.toThrow('pi_24 was imported for another account');
    await app.movePayment(ledger, { paymentId: 'pi_24', from: 'corrected-id/from', to: 'corrected-id' });
    const before = await readBalances();

    const existing = await app.importLedger(ledger, exported);

    expect([existing, await readBalances()]).toEqual([Object.keys(exported.payments), before]);
    const { type, data } = refund('re_1', 200);
    await receiver.send('stripe', { id: 'evt_1', type, data: { object: { ...data.object, payment_intent: 'pi_2' } } });
    expect(await readBalances()).toEqual({ ...before, imported: 400 });
  });

  it('imports a prepared file, unless it is older than the stack or an import correction was granted', async () => {
    const { app, ledger, project, writeJson, readBalances, read } = await openLedger(template);
    const { importFile } = await import(`${project}/bin/cli/tasks.ts`);
    const file = `${project}/import.json`;
    writeJson('import.json', PREPARED);

    await expect(importFile(ledger, file, true, new Date('2026-12-02'))).rejects.toThrow('older than the stack');
    await importFile(ledger, file, true, new Date('2026-11-30'));

    expect(await readBalances()).toEqual({ ada: 400 });
    expect(await read('payments')).toContainEqual(
      expect.objectContaining({ paymentId: 'pi_1', payment: { ...PREPARED.payments.pi_1, imported: 400 } }),
    );
    await app.grant(ledger, { accountId: 'ada', requestId: 'import correction', credits: 50 });
    await expect(app.importLedger(ledger, { ...PREPARED, balances: { ada: 450 } })).rejects.toThrow(
      'has been corrected',
    );
  });
});
