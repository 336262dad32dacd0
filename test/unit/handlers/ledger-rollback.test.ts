/** Follows the ledgers' READMEs through a cutover, a rollback and a second cutover, with a model of the other system. */
import { DeleteItemCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { marshall } from '@aws-sdk/util-dynamodb';
import { drizzle } from 'drizzle-orm/pglite';
import { migrate } from 'drizzle-orm/pglite/migrator';
import { expect, it, onTestFinished } from 'vitest';
import { creditsDue, type Payment } from '../../../examples/stripe-credits/lambda/payment.ts';
import { dispute, paid, refund } from '../../../examples/stripe-credits/test/scenarios.ts';
import { fromDrizzle } from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { sectionOf } from '../../support/docs/pages.ts';
import { createOtherSystem } from '../../support/payments/other-system.ts';
import { copyTemplate, importApp, LEDGER_TABLES } from '../../support/payments/template.ts';
import { startPglite } from '../../support/pglite.ts';

/**
 * When an event arrives. `before` and `after` reach the other system, and `during` and `again` reach the ledger. The
 * other system misses `missed` and `stuck` before its export. The ledger has not applied `stuck` and `noted` at the rollback.
 */
type Phase = 'before' | 'missed' | 'stuck' | 'during' | 'noted' | 'after' | 'again';

const [fifth, failure] = [refund('re_1', 200), refund('re_1', 200, 'failed')];
const [lost, won] = [dispute('lost'), dispute('won')];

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

async function openDynamoDb(project: string) {
  const { sources } = await import(`${project}/lambda/webhooks.ts`);
  const receiver = await testReceiver({ sources, tables: LEDGER_TABLES });
  // The test receiver points this client at its own tables.
  const client = new DynamoDBClient();
  return {
    receiver,
    ledger: { client, accounts: 'accounts', payments: 'payments', entries: 'entries' },
    read: async (table: 'accounts' | 'payments') => receiver.items(table),
    async empty(names: string[]) {
      for (const [TableName, keys] of Object.entries(LEDGER_TABLES).filter(([name]) => names.includes(name))) {
        for (const item of receiver.items(TableName as never)) {
          const Key = marshall(Object.fromEntries(Object.values(keys).map((key) => [key, item[key]])));
          await client.send(new DeleteItemCommand({ TableName, Key }));
        }
      }
    },
  };
}

async function openPostgres(project: string) {
  const { sources } = await import(`${project}/lambda/webhooks.ts`);
  const { db } = await import(`${project}/lambda/db.ts`);
  const schema = await import(`${project}/lambda/schema.ts`);
  const pglite = await startPglite();
  onTestFinished(() => pglite.close());
  const ledger = drizzle(pglite);
  await migrate(ledger, { migrationsFolder: `${project}/drizzle` });
  return {
    receiver: await testReceiver({ sources, postgres: { db, database: fromDrizzle(ledger) } }),
    ledger,
    read: (table: 'accounts' | 'payments') => ledger.select().from(schema[table]),
    empty: (names: string[]) => pglite.exec(`truncate ${names.map((name) => `ledger.${name}`).join()}`),
  };
}

it.each([
  ['stripe-credits', openDynamoDb],
  ['stripe-postgres', openPostgres],
])('the README of %s keeps every balance through a rollback and a second cutover', async (template, open) => {
  // The operator follows a rule only if the README states it, so a rule that is reworded must be changed here too.
  const steps = sectionOf(`examples/${template}/README.md`, 'Roll back');
  const says = (rule: string): boolean => steps.includes(rule);
  const project = copyTemplate(template);
  const { importLedger, spend, statement } = await importApp(project);
  const { receiver, ledger, read, empty } = await open(project);
  onTestFinished(receiver.close);
  const [other, stripe] = [createOtherSystem(), createOtherSystem()];
  const readBalances = async (): Promise<Record<string, number>> =>
    Object.fromEntries((await read('accounts')).map(({ accountId, credits }) => [accountId, credits]));

  async function sendToLedger(...phases: Phase[]): Promise<void> {
    for (const event of eventsOf(...phases)) {
      expect((await receiver.send('stripe', event)).outcome).toMatch(/^(processed|duplicate)$/);
    }
  }

  /** Lists the credited payments with the other system's `granted`, and with the rest from Stripe. */
  async function importTwice(...happened: Phase[]): Promise<void> {
    stripe.handle(eventsOf(...happened));
    const payments = Object.entries(other.payments)
      .filter(([, { pack }]) => pack !== undefined)
      .map(([id, { granted }]) => [id, { ...stripe.payments[id], granted }]);
    const exported = { balances: other.balances, payments: Object.fromEntries(payments) };
    await importLedger(ledger, exported);
    await importLedger(ledger, exported);
  }

  async function copyBack(): Promise<void> {
    Object.assign(other.balances, await readBalances());
    for (const row of await read('payments')) {
      const { paymentId, payment }: { paymentId: string; payment?: Payment } = Object(row);
      // DynamoDB keeps the records of spends and grants in the same table.
      if (payment === undefined) continue;
      const { refunds, disputes } = other.payments[paymentId] ?? payment;
      const keepsOwn = says("keep the other system's own refunds and disputes");
      const isAhead = payment.granted !== creditsDue(payment);
      other.payments[paymentId] = { ...payment, ...(keepsOwn && isAhead && { refunds, disputes }) };
      if (!says('A record without a `pack` is not credited yet')) other.skip(paymentId, ['cs_1']);
      if (!says('skip what a copied record already shows')) {
        other.skip(paymentId, Object.keys({ ...payment.refunds, ...payment.disputes }));
      }
    }
  }

  other.handle(eventsOf('before'));
  await importTwice('before', 'missed', 'stuck');
  await sendToLedger('missed', 'during');
  await spend(ledger, { accountId: 'spender', requestId: 'job-1', credits: 30 });
  expectBalances(await readBalances(), 1, 'after the cutover');

  await copyBack();
  await copyBack();
  other.handle(eventsOf('stuck', 'noted', 'after'));
  other.add('spender', -20);
  expectBalances(other.balances, 2, 'after the rollback');
  const earlier: Phase[] = ['before', 'missed', 'stuck', 'during', 'noted', 'after'];
  for (const event of eventsOf(...earlier).toReversed()) {
    other.handle([event]);
    expectBalances(other.balances, 2, `after a resent ${event.type}`);
  }

  const [, tables = ''] = /To try again, empty (.+?)\./.exec(steps) ?? [];
  await empty(tables.match(/(?<=`)\w+(?=`)/g) ?? []);
  await importTwice(...earlier);
  await sendToLedger('again');
  expectBalances(await readBalances(), 3, 'after the second cutover');
  // The inbox still knows the events of the first attempt.
  await sendToLedger(...earlier);
  expectBalances(await readBalances(), 3, 'after resending to the ledger');
  const totals: Record<string, number> = {};
  for (const id of Object.keys(ACCOUNTS)) {
    for await (const { change } of statement(ledger, id)) totals[id] = (totals[id] ?? 0) + change;
  }
  expectBalances(totals, 3, 'the sums of the entries');
});
