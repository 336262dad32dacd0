/** Follows the DynamoDB procedures of docs/operations/data.md under seeded traffic. Set `SEED=n` for other traffic. */
import { ResourceNotFoundException } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, stripe } from '../../../lambda/oncehook.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { copyTemplate } from '../../support/payments/template.ts';
import { runSample } from '../../support/recovery/run-sample.ts';
import { anIncident, type Damage, deleted, zeroed } from '../../support/recovery/tables.ts';
import { createTraffic } from '../../support/recovery/traffic.ts';
import { aCreditShop, HANDLERS, OWED, sessionOf, TYPE } from './a-credit-shop.ts';
import { blocksOf } from './pages.ts';

type Event = Parameters<typeof sessionOf>[0];
const accountOf = (event: Event): string => sessionOf(event).client_reference_id;
const tierOf = (event: Event): number => sessionOf(event).tier;
const update =
  (UpdateExpression: string, amountOf: (event: Event) => number): Handler =>
  async (event, work) => {
    const account = { TableName: 'accounts', Key: { accountId: accountOf(event) } };
    work.write({ Update: { ...account, UpdateExpression, ExpressionAttributeValues: { ':n': amountOf(event) } } });
  };

async function aBusyShop(kind: (typeof HANDLERS)[number], seed: string) {
  const m = await aCreditShop(kind);
  const isLedger = kind === 'a ledger';
  const onRefund: Handler = isLedger
    ? (await import(`${copyTemplate('stripe-credits')}/lambda/handlers.ts`)).onRefund
    : update('ADD credits :n', () => -100);
  const onPlan = { handle: update('SET tier = :n', tierOf), order: { resource: accountOf, sequence: tierOf } };
  const on = { [TYPE]: m.handler, 'refund.updated': onRefund, 'plan.updated': onPlan };
  m.deploySources(defineSources({ stripe: { provider: stripe(), on } }));
  const traffic = createTraffic(m, `${kind} ${seed}`);
  await traffic.run(12);
  await traffic.run(10, 'consume');
  const sumOfEntries = async (id: string): Promise<number> =>
    (await m.items('entries')).reduce(
      (sum, { accountId, change }) => sum + (accountId?.S === id ? Number(change?.N) : 0),
      0,
    );
  async function wrongAccounts(): Promise<readonly string[]> {
    const actual = await m.accounts();
    const wrong: string[] = [];
    for (const { accountId, ...owed } of traffic.model) {
      const differs = Object.entries(owed).some(([name, value]) => actual[accountId]?.[name] !== value);
      if (differs || (isLedger && (await sumOfEntries(accountId)) !== owed.credits)) wrong.push(accountId);
    }
    return wrong;
  }
  return { m, traffic, sumOfEntries, wrongAccounts };
}

describe.each(HANDLERS)('with %s', (kind) => {
  const tables = ['accounts', 'inbox', 'outbox', 'sequences', ...(kind === 'a ledger' ? ['payments', 'entries'] : [])];

  describe.each<[string, string, Damage]>([
    ['zeroed balances', 'accounts', zeroed],
    ['doubled balances', 'accounts', (item) => ({ ...item, credits: { N: String(2 * Number(item['credits']?.N)) } })],
    ['overwritten plans', 'accounts', (item) => ({ ...item, tier: { N: '1' } })],
    ...tables.map((table): [string, string, Damage] => ['deleted items', table, deleted]),
  ])('%s in %s', (name, table, damage) => {
    it('are all put back if nothing was written since', async () => {
      const { m, traffic, wrongAccounts } = await aBusyShop(kind, `${name} ${table}`);
      const incident = await anIncident(m.stage, table, damage);
      await incident.happen();

      const printed = await incident.undo();
      await traffic.provoke();

      expect(printed.match(/^Total.+/gm)).toEqual([expect.stringMatching(/\d undone\.$/)]);
      expect(await wrongAccounts()).toEqual([]);
    });

    it('are put back or refused, by two runs beside traffic', async () => {
      const { m, traffic, wrongAccounts } = await aBusyShop(kind, `${name} ${table} busy`);
      const incident = await anIncident(m.stage, table, damage);
      await incident.happen(() => incident.runScript((item) => (traffic.random.happens(0.75) ? damage(item) : item)));
      await traffic.run(6);

      await Promise.all([incident.undo(), incident.undo(), traffic.run(3)]);
      const refusedKeys = (await incident.undo()).match(/^\{.+(?= REFUSED)/gm)?.join() ?? '';
      await traffic.provoke();

      expect((await wrongAccounts()).filter((account) => !refusedKeys.includes(account))).toEqual([]);
    });
  });

  it.each(tables)('every account is exact after the deleted table %s returns', async (table) => {
    const { m, traffic, wrongAccounts } = await aBusyShop(kind, table);
    // The embedded DynamoDB has no backups, so the table keeps its items while every request for it fails.
    const before = new ResourceNotFoundException({
      message: 'Requested resource not found',
      $metadata: { httpStatusCode: 400 },
    });
    m.stage.intercept(({ input }) =>
      JSON.stringify(input).includes(`"TableName":"${table}"`) ? { before } : undefined,
    );
    await traffic.run(20, 'consume');
    for (let n = 0; n < 6; n += 1) {
      m.clock.advance(hours(1));
      await (table === 'outbox' ? m.workAll() : m.pass(1));
    }
    m.stage.intercept(undefined);
    expect(await wrongAccounts()).not.toEqual([]);

    await traffic.retry();
    for (const queue of ['events', 'outbox', 'events', 'outbox'])
      await m.follow(`dlq redrive --all --queue ${queue}`).then(m.settle);

    expect(await wrongAccounts()).toEqual([]);
    await traffic.provoke();
    expect(await wrongAccounts()).toEqual([]);
  });
});

it("a ledger's entries give exact balances, although traffic continued after the damage", async () => {
  const { m, traffic, sumOfEntries, wrongAccounts } = await aBusyShop('a ledger', 'entries');
  await (await anIncident(m.stage, 'accounts', zeroed)).runScript();
  await traffic.run(12);

  for (const account of await m.stage.items('accounts'))
    await m.stage.put('accounts', { ...account, credits: await sumOfEntries(String(account['accountId'])) });
  await traffic.provoke();

  expect(await wrongAccounts()).toEqual([]);
});

it('does not put back the failed row of an event that was applied between the copies', async () => {
  const m = await aCreditShop('a handler that adds');
  m.deployHandler('failing', () => Promise.reject(new Error('down')));
  await m.buy('ann');
  m.deployHandler('good', m.handler);
  const incident = await anIncident(m.stage, 'inbox', deleted);
  await incident.happen(() => m.settle().then(() => incident.runScript()));

  const printed = await incident.undo();
  await m.attempt('events retry stripe ann').then(m.settle);

  expect(await m.accounts()).toEqual({ ann: OWED });
  expect(printed).toMatch(/stripe#ann.+REFUSED: an unfinished inbox row/);
});

it("the page's program previews, and writes only with `apply`", async () => {
  const stage = await createMemoryStage();
  await stage.put('accounts', { accountId: 'ann', credits: 500 });
  await (await anIncident(stage, 'accounts', zeroed)).happen();
  const code = blocksOf('docs/operations/data.md').find(({ language }) => language === 'js')?.code ?? '';
  const run = async (text: string) => (await runSample(stage, 'undo.mjs', { files: { 'undo.mjs': text } })).stdout;

  expect(await run(code)).toContain('Total: 1 to undo.');
  expect(await run(code.replace('damage:', 'apply: true, damage:'))).toContain('Total: 1 undone.');
  expect(await stage.items('accounts')).toEqual([{ accountId: 'ann', credits: 500 }]);
});
