/** Races the corrections of the ledger guide with events, in `stripe-credits`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { imported, paid, refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { tables } from '../../../lambda/oncehook.ts';
import { type TestReceiver, testReceiver, testSchedules } from '../../../packages/local/testing.ts';
import { addRepair } from '../../support/payments/readme.ts';
import { copyTemplate, importApp, LEDGER_TABLES } from '../../support/payments/template.ts';

/** The template with the guide's repair, whose price list gives `credits` for 49.00. */
async function aRepairableLedger(credits = '600') {
  const project = copyTemplate('stripe-credits');
  const file = `${project}/lambda/webhooks.ts`;
  writeFileSync(file, addRepair('stripe-credits', readFileSync(file, 'utf8')).replace('600', credits));
  const { sources } = await import(file);
  return {
    app: await importApp(project),
    async open(...events: readonly object[]): Promise<TestReceiver> {
      const receiver = await testReceiver({ sources, tables: LEDGER_TABLES });
      for (const body of events) await receiver.send('stripe', body);
      return receiver;
    },
  };
}

const balancesOf = (receiver: TestReceiver) =>
  Object.fromEntries(receiver.items('accounts').map(({ accountId, credits }) => [accountId, credits]));
const tenfold = (changes: object = {}) => paid({ amount_subtotal: 4900, metadata: { credits: '6000' }, ...changes });

it.each([
  ['refund', 400],
  ['move', 500],
] as const)('a move starts again if a %s commits after its read', async (rival, moved) => {
  const { app, open } = await aRepairableLedger();
  await using receiver = await open(paid());
  // The test receiver points this client at its own tables.
  const direct = new DynamoDBClient();
  const { accounts, payments, entries } = tables;
  const move = (client: object) =>
    app.movePayment({ client, accounts, payments, entries }, { paymentId: 'pi_1', from: 'ada', to: 'bob' });
  const pending = [() => (rival === 'move' ? move(direct) : receiver.send('stripe', refund('re_1', 200)))];

  await move({ send: (command: never) => direct.send(command).finally(pending.pop()) });

  expect(balancesOf(receiver)).toEqual({ ada: 0, bob: moved });
});

it.each([
  ['no record', [], 350],
  ['a record without a pack', [refund('re_3', 100)], 300],
])('an import that read %s starts again if a refund commits before its write', async (_, earlier, balance) => {
  const { app, open } = await aRepairableLedger();
  await using receiver = await open(...earlier);
  const direct = new DynamoDBClient();
  const { accounts, payments, entries } = tables;
  const pending = [() => receiver.send('stripe', refund('re_2', 100))];
  async function send(command: { input: object }): Promise<unknown> {
    if (JSON.stringify(command.input).includes('"pack"')) await pending.pop()?.();
    return direct.send(command as never);
  }

  const exported = { balances: { ada: 400 }, payments: { pi_1: imported } };
  await app.importLedger({ client: { send }, accounts, payments, entries }, exported);

  expect(balancesOf(receiver)).toEqual({ ada: balance });
});

it('the repair corrects a pack once, although it has twins and is refunded at any time', async () => {
  const { open } = await aRepairableLedger();

  await testSchedules({
    async receiver() {
      const receiver = await open(tenfold(), tenfold());
      receiver.repair('price-list-1', 'stripe');
      return receiver;
    },
    events: [{ source: 'stripe', body: refund('re_1', 200) }],
    check: (receiver) => expect([balancesOf(receiver), receiver.parked]).toEqual([{ ada: 480 }, []]),
  });
});

it('the repair corrects a free order, and credits no session that the handler skipped', async () => {
  const skipped = [tenfold({ payment_status: 'unpaid' }), paid({ metadata: {} }), tenfold({ mode: 'subscription' })];
  const free = tenfold({ id: 'cs_2', payment_intent: null, amount_total: 0 });
  await using receiver = await (await aRepairableLedger()).open(...skipped, free);

  receiver.repair('price-list-1', 'stripe');
  await receiver.drain();

  expect([balancesOf(receiver), receiver.parked]).toEqual([{ ada: 600 }, []]);
});

it.each(['undefined', '0', '1.5', "'600'"])('the repair is parked if the price list gives %s', async (credits) => {
  await using receiver = await (await aRepairableLedger(credits)).open(tenfold());

  receiver.repair('price-list-1', 'stripe');
  await receiver.drain();

  expect(balancesOf(receiver)).toEqual({ ada: 6000 });
  expect(JSON.stringify(receiver.parked)).toContain('no positive whole number of credits for cs_1');
});
