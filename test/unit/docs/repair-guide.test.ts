/** Follows "A release applied events wrongly" with the page's own code and commands. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CreateTableCommand } from '@aws-sdk/client-dynamodb';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { defineSources, type Handler, type Source, type Sources, stripe } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { TABLES } from '../../support/config.ts';
import { aHistory } from '../history/a-history.ts';
import { blocksOf, commandsOf, root } from './pages.ts';

const PAGE = 'docs/operations/repair.md';

let folder: string;
beforeAll(() => {
  // Inside the repository, so that its imports resolve, and in a folder that the linters ignore.
  mkdirSync('dist', { recursive: true });
  folder = resolve(mkdtempSync('dist/guide-'));
  for (const { file, code } of blocksOf(PAGE)) {
    if (file === undefined) continue;
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    const runnable = code
      .replace(
        "import { test } from 'node:test';",
        'export const tests = []; const test = (_name, run) => tests.push(run);',
      )
      .replace('oncehook-local/testing', join(root, 'packages/local/testing.ts'));
    writeFileSync(join(folder, file), runnable);
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

it("the page's tests pass, with duplicated, concurrent and crashing events", async () => {
  const { tests } = await import(join(folder, 'test/repair.test.ts'));

  expect(tests).toHaveLength(2);
  for (const test of tests) await test();
});

it.each([
  ['a full refund before it', [100, 'repair'], 0],
  ['two refunds before it', [20, 30, 'repair'], 50],
  ['a refund on each side', [20, 'repair', 30], 50],
  ['a full refund after it', ['repair', 100], 0],
  ['no refund', ['repair'], 100],
])("the page's repair leaves the right balance with %s", async (_name, steps, balance) => {
  const { sources } = await import(join(folder, 'lambda/webhooks.ts'));
  const tables = { accounts: { partitionKey: 'accountId' }, payments: { partitionKey: 'invoice' } };
  await using receiver = await testReceiver({ sources, tables });
  const send = (id: string, type: string, object: object) =>
    receiver.send('stripe', { id, type, data: { object: { customer: 'cus_1', ...object } } });
  await send('evt_1', 'invoice.paid', { id: 'in_1', amount_paid: 100 });
  receiver.seed('payments', { invoice: 'in_1', cents: 100, credits: 1000 });
  receiver.seed('accounts', { accountId: 'cus_1', balance: 1000 });

  for (const amount of steps) {
    if (amount === 'repair') receiver.repair('tenfold-credit', 'stripe');
    else await send(`evt_${amount}`, 'credit_note.created', { invoice: 'in_1', amount });
    await receiver.drain();
  }

  expect([receiver.items('accounts'), receiver.parked]).toEqual([[{ accountId: 'cus_1', balance }], []]);
});

it("the page's commands correct the bad release, and then replay an event of another", async () => {
  const fixed: Sources = (await import(join(folder, 'lambda/webhooks.ts'))).sources;
  const tenfold: Handler = async ({ id }, work) => {
    work.write({ Put: { TableName: TABLES.accounts, Item: { accountId: id, balance: 490 } } });
    work.write({ Put: { TableName: 'payments', Item: { invoice: id, cents: 49, credits: 490 } } });
  };
  const h = await aHistory({ effects: true });
  await h.stage.client.send(
    new CreateTableCommand({
      TableName: 'payments',
      KeySchema: [{ AttributeName: 'invoice', KeyType: 'HASH' }],
      AttributeDefinitions: [{ AttributeName: 'invoice', AttributeType: 'S' }],
    }),
  );
  const deployed = (await h.deployment.sources()) as Map<string, Source>;
  async function release(name: string, sources: Sources, ...ids: readonly string[]): Promise<void> {
    for (const [key, source] of sources) deployed.set(key, source);
    h.setRelease(name);
    for (const id of ids)
      await h.deliver(id, 'invoice.paid', { data: { object: { id, customer: id, amount_paid: 49 } } }, 'stripe');
  }
  await release(
    '3f9a1c',
    defineSources({ stripe: { provider: stripe(), on: { 'invoice.paid': tenfold } } }),
    'evt_1PqZ',
    'evt_3TuB',
  );
  await release('7d20e4', fixed, 'evt_2RsA');

  const said: string[] = [];
  const balances: unknown[] = [];
  for (const line of commandsOf(PAGE)) {
    const words = line.replace(/^npx oncehook | --stack Webhooks$/g, '').match(/'[^']*'|\S+/g) ?? [];
    const operator = h.operate();
    Object.assign(operator.context.terminal, { isInteractive: true, ask: async () => 'y' });
    expect(await operator.run(...words.map((word) => word.replaceAll("'", ''))), line).toBe(0);
    await h.workAll();
    said.push([...operator.printed, ...operator.noted].join('\n'));
    const accounts = (await h.stage.items('accounts')).toSorted((a, b) =>
      String(a['accountId']).localeCompare(String(b['accountId'])),
    );
    balances.push(accounts.map(({ balance }) => balance).join(' '));
  }

  expect(balances).toEqual([
    '490 49 490',
    '490 49 490',
    '49 49 490',
    '49 49 49',
    '49 49 49',
    '49 49 49',
    '49 49 49',
    '49 98 49',
  ]);
  expect(said).toEqual(
    [
      /evt_3TuB.*evt_1PqZ.*2 events/s,
      /490/,
      /1 event queued/,
      /1 event queued/,
      /(processed .*repair:.*){2}/s,
      /Before this run: 2 done, 0 unfinished, 0 not checked.*2 events: already repaired/s,
      /2 events: they have a repair/,
      /made again/,
    ].map((pattern) => expect.stringMatching(pattern)),
  );
});
