/** The warning for a path in the `attributes` of `work.get`. */
import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { marshall } from '@aws-sdk/util-dynamodb';
import { expect, it, onTestFinished, vi } from 'vitest';
import { defineSources, type Handler, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { TABLES } from '../../../support/config.ts';
import { denied } from '../../../support/denial.ts';
import { aLedger } from '../../../support/history/a-bad-release.ts';

const ACCOUNT = { TableName: TABLES.accounts, Key: { accountId: 'a' } };
const ITEM = { ...ACCOUNT.Key, purse: { cents: 100 }, lines: [1], 'purse.literal': 1, plan: 'pro', '2fa': {} };
const FIELDS = { source: 'shop', eventId: 'e2', table: TABLES.accounts };

function printedWarnings() {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  return warn.mock.calls;
}

const readingTwice =
  (name: string): Handler =>
  async (_event, work) => {
    for (const _ of [1, 2]) await work.get({ ...ACCOUNT, attributes: [name] });
  };

it.each([
  ['purse.cents', 1],
  ['purse.gift-cards', 1],
  ['purse.3f2a', 1],
  ['purse.crédit', 1],
  ['2fa.enabled', 1],
  ['lines.0', 1],
  ['lines[0]', 1],
  ['purse.literal', 0],
  ['invoice.paid', 0],
  ['plan.changed', 0],
])('in attempt(), reading %s prints %i warnings, and passes the strict checks', async (name, count) => {
  const warnings = printedWarnings();

  const options = { items: { [TABLES.accounts]: [ITEM] } } as const;
  const { outcome } = await attempt(readingTwice(name), { body: {} }, options);

  expect([outcome, warnings.length]).toEqual(['committed', count]);
});

it.each([
  ['purse.cents', 5, [[expect.stringContaining('only top-level attributes'), FIELDS]]],
  ['purse', 105, []],
])('in testReceiver, listing %s commits %i, and only the mistake warns', async (name, cents, expected) => {
  const warnings = printedWarnings();
  const opened: Handler = async (_event, work) => work.write({ Put: { TableName: TABLES.accounts, Item: ITEM } });
  const paid: Handler = async (_event, work) => {
    const { purse } = Object(await work.get({ ...ACCOUNT, attributes: [name] }));
    const ExpressionAttributeValues = { ':cents': (purse?.cents ?? 0) + 5 };
    work.write({ Update: { ...ACCOUNT, UpdateExpression: 'SET purse.cents = :cents', ExpressionAttributeValues } });
  };
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { opened, paid } } });
  await using receiver = await testReceiver({ sources, tables: { [TABLES.accounts]: { partitionKey: 'accountId' } } });
  await receiver.send('shop', { type: 'opened' });

  const sent = await receiver.send('shop', { type: 'paid' }, { id: 'e2' });

  expect([sent.outcome, sent.warnings]).toEqual(['processed', undefined]);
  expect(await receiver.items(TABLES.accounts)).toMatchObject([{ purse: { cents } }]);
  expect(warnings).toEqual(expected);
  expect(JSON.stringify(warnings)).not.toMatch(/purse|cents|100/);
});

it.each([
  ['purse', 1],
  ['missing', 1],
  ['1.5', 1],
  ['purse.literal', 1],
  ['ada@example.com', 1],
  ['purse.cents', 2],
])('reading %s takes %i requests, and commits even if the second fails', async (name, expected) => {
  const h = await aLedger({ isOff: true });
  await h.stage.client.send(new PutItemCommand({ TableName: TABLES.accounts, Item: marshall(ITEM) }));
  h.release('v1', { on: { paid: readingTwice(name) } });
  let reads = 0;
  h.stage.intercept((call) =>
    Object(call.input).TableName === TABLES.accounts && ++reads > 1
      ? { before: denied('dynamodb:GetItem') }
      : undefined,
  );

  await h.pay('e1');

  expect([reads, h.outcomes.map(({ kind }) => kind)]).toEqual([expected, ['processed']]);
});
