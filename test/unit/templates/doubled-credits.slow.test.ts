/**
 * Runs the upgrade guide's script on rows that the templates of 0.11.0 wrote. Both ledgers wrote the same rows. Each
 * account has one payment of 500 credits for 10.00, and is named after its history.
 */
import { QueryCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { dispute, paid, refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { textOf } from '../../support/docs/pages.ts';
import { LEDGERS, openLedger, type Rows } from '../../support/payments/open-ledger.ts';

const SCRIPT = textOf('docs/operations/samples/doubled-credits.mjs');
const recorded = JSON.parse(textOf('test/golden/ledger-0.11.0.json'));
const { exported } = recorded;
const rows: Rows = recorded.rows;

/** An `unseen` fact is only in the export. An account with a slash is the other side of a move, or a wrong ID. */
const RIGHT = {
  doubled: 500,
  imported: 500,
  'doubled-spent': 470,
  'failed-refund': 500,
  'refund-fails-later': 500,
  'full-refund-first': 0,
  'chargeback-first': 0,
  'unseen-refund': 400,
  'unseen-full-refund': 0,
  'unseen-chargeback': 0,
  'unseen-win': 500,
  'unseen-failure': 500,
  'refund-before-import': 400,
  'refund-in-both': 400,
  'doubled-refunded': 400,
  'imported-refunded': 0,
  'imported-empty': 0,
  'imported-moved': 0,
  'imported-moved/to': 500,
  'doubled-moved': 0,
  'doubled-moved/to': 500,
  'doubled-moved-unseen': 0,
  'doubled-moved-unseen/to': 400,
  'moved-twice': 0,
  'moved-twice/via': 0,
  'moved-twice/to': 400,
  'moved-back': 400,
  'moved-back/to': 0,
  'moved-in': 500,
  'moved-in/from': 0,
  'corrected-id': 500,
  'corrected-id/from': 0,
  'corrected-id-moved': 500,
  'corrected-id-moved/from': 0,
};

describe.each(LEDGERS)('%s', (template) => {
  it.each(['was not', 'was'])('ends with the right balances if the rule of 0.12.0 %s followed', async (followed) => {
    const { app, ledger, seed, writeJson, runScript, readBalances } = await openLedger(template);
    await seed(rows);
    for (const { accountId, cause } of followed === 'was' ? rows.entries : []) {
      const [requestId = '', reason] = cause.split(' ');
      if (reason !== 'purchase') continue;
      // The purchase of `moved-in` is in the statement of an account that the export does not list.
      const listed = accountId.replace('/from', '');
      await app.grant(ledger, { accountId: listed, requestId, credits: 0 - exported.payments[requestId].granted });
    }
    writeJson('export.json', exported);
    const before = await readBalances();

    const preview = await runScript(SCRIPT, 'export.json');
    expect(await readBalances()).toEqual(before);
    const applied = await runScript(SCRIPT, 'export.json', '--apply');
    const checks = applied.lines.filter((line) => line.startsWith('CHECK'));
    expect([checks, applied.exitCode]).toEqual([[expect.stringContaining('pi_24 belongs to corrected-id/from')], 2]);
    await app.movePayment(ledger, { paymentId: 'pi_24', from: 'corrected-id/from', to: 'corrected-id' });

    expect(applied.lines.slice(0, -1)).toEqual(preview.lines.slice(0, -1));
    expect(await readBalances()).toEqual(RIGHT);
    expect(await runScript(SCRIPT, 'export.json', '--apply')).toEqual({ lines: ['Payments read: 25.'], exitCode: 0 });
    await app.importLedger(ledger, exported);
    expect(await readBalances()).toEqual(RIGHT);
  });

  it('changes nothing that it cannot explain, and nothing again after a later import or event', async () => {
    const { app, ledger, receiver, seed, writeJson, runScript, readBalances } = await openLedger(template);
    await seed(rows);
    await app.grant(ledger, { accountId: 'doubled', requestId: 'pi_1', credits: -70 });
    // The handler of 0.12.0 marks these purchases as not imported.
    for (const id of ['ada', 'bob']) {
      await receiver.send('stripe', paid({ payment_intent: `pi_${id}`, client_reference_id: id }));
    }
    await app.grant(ledger, { accountId: 'ada', requestId: 'import', credits: 500 });
    const { pi_1, pi_2, pi_3 } = exported.payments;
    const of = (accountId: string) => ({ ...pi_1, pack: { ...pi_1.pack, accountId }, refunds: { re_1: 200 } });
    const payments = {
      pi_1,
      pi_2: { ...pi_2, refunds: { re_1: 200 }, granted: 400 },
      pi_3: { ...pi_3, pack: { ...pi_3.pack, amount: 10 } },
      pi_unknown: pi_1,
      pi_bob: of('bob'),
      pi_ada: of('ada'),
    };
    writeJson('export.json', { balances: {}, payments });
    const before = await readBalances();

    const { lines } = await runScript(SCRIPT, 'export.json', '--apply');
    await app.importLedger(ledger, { balances: { ada: 500 }, payments: { pi_ada: of('ada') } });
    const { type, data } = refund('re_1', 200);
    await receiver.send('stripe', {
      id: 'evt_1',
      type,
      data: { object: { ...data.object, payment_intent: 'pi_ada' } },
    });

    expect(lines.join().match(/(?<=CHECK )\w+/g)).toEqual(['pi_1', 'pi_2', 'pi_3', 'pi_unknown', 'pi_bob']);
    expect(await readBalances()).toEqual({ ...before, ada: 400 });
  });

  it('takes nothing for a purchase that only a later export includes', async () => {
    const { app, ledger, receiver, writeJson, runScript, readBalances } = await openLedger(template);
    await app.importLedger(ledger, { balances: { doubled: 50 }, payments: {} });
    await receiver.send('stripe', paid({ client_reference_id: 'doubled' }));
    writeJson('export.json', { balances: { doubled: 550 }, payments: { pi_1: exported.payments.pi_1 } });

    const { exitCode } = await runScript(SCRIPT, 'export.json', '--apply');

    expect([exitCode, await readBalances()]).toEqual([2, { doubled: 550 }]);
  });
});

it('does not take a dispute that is won during the check for a doubled credit', async () => {
  const { app, ledger, receiver, writeJson, runScript, readBalances } = await openLedger('stripe-credits');
  const one = { balances: { doubled: 500 }, payments: { pi_1: exported.payments.pi_1 } };
  await app.importLedger(ledger, one);
  await receiver.send('stripe', dispute('lost'));
  writeJson('export.json', one);
  const { client } = Object(ledger);
  const send = client.send.bind(client);
  client.send = async (command: object) => {
    if (command instanceof QueryCommand) await receiver.send('stripe', dispute('won'));
    return send(command);
  };

  const { exitCode } = await runScript(SCRIPT, 'export.json', '--apply');

  expect([exitCode, await readBalances()]).toEqual([2, { doubled: 500 }]);
});
