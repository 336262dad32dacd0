/** `work.get` refuses a path in its `attributes`, which would find nothing and guard nothing. */
import { expect, it } from 'vitest';
import { hours } from '../../../../lambda/core/time.ts';
import type { Handler } from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';
import { TABLES } from '../../../support/config.ts';
import { denied } from '../../../support/denial.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { aLedger } from '../../../support/history/a-bad-release.ts';
import { twoReleases } from '../../../support/releases/two-releases.ts';

const ACCOUNT = { TableName: TABLES.accounts, Key: { accountId: 'a' } };
const ITEM = { ...ACCOUNT.Key, purse: { cents: 1000 }, lines: [1], 'purse.literal': 1, plan: 'pro', '2fa': {} };

const reading =
  (...attributes: readonly string[]): Handler =>
  async (_event, work) =>
    void (await work.get({ ...ACCOUNT, attributes }));

const adding49 =
  (name: string): Handler =>
  async (_event, work) => {
    const { purse } = Object(await work.get({ ...ACCOUNT, attributes: [name] }).catch(() => undefined));
    const ExpressionAttributeValues = { ':cents': (purse?.cents ?? 0) + 49 };
    work.write({ Update: { ...ACCOUNT, UpdateExpression: 'SET purse.cents = :cents', ExpressionAttributeValues } });
  };

async function aPurse(paid: Handler) {
  const h = await aLedger({ isOff: true });
  await h.stage.put('accounts', ITEM);
  h.release('v1', { on: { paid } });
  return h;
}

it.each([
  ['purse.cents', false],
  ['purse.gift-cards', false],
  ['purse.3f2a', false],
  ['purse.crédit', false],
  ['2fa.enabled', false],
  ['lines.0', false],
  ['lines[0]', false],
  ['purse.literal', true],
  ['invoice.paid', true],
  ['plan.changed', true],
  ['purse purse.absent', true],
  ['purse purse.cents', false],
  ['lines lines[0]', false],
  ['lines lines.length', true],
])('in attempt(), reading %s commits: %s', async (names, commits) => {
  const { outcome } = await attempt(
    reading(...names.split(' ')),
    { body: {} },
    { items: { [TABLES.accounts]: [ITEM] } },
  );

  expect(outcome === 'committed').toBe(commits);
});

it('parks 1000 + 49 although the handler catches the refusal, and a redrive with the advised list gives 1049', async () => {
  const h = await aPurse(adding49('purse.cents'));
  await h.pay('e1');
  const [{ status, lastError }] = await h.json('inbox list');
  expect([status, await h.stage.items('accounts')]).toEqual(['parked', [ITEM]]);
  expect(lastError.message).toMatch(/only top-level attributes.*outside work$/);
  expect(lastError.message).not.toMatch(/purse|cents/);

  h.release('fixed', { on: { paid: adding49('purse') } });
  await h.run('dlq redrive --all --yes');
  await h.workAll();

  expect(await h.stage.items('accounts')).toMatchObject([{ purse: { cents: 1049 } }]);
});

it.each([
  ['purse', 1, true],
  ['missing', 1, true],
  ['1.5', 1, true],
  ['purse.literal', 1, true],
  ['ada@example.com', 1, true],
  ['purse.cents', 2, false],
])('reading %s takes %i requests, and commits if a second one is denied: %s', async (name, expected, commits) => {
  const h = await aPurse(reading(name));
  let reads = 0;
  h.stage.intercept((call) =>
    Object(call.input).TableName === TABLES.accounts && ++reads > 1
      ? { before: denied('dynamodb:GetItem') }
      : undefined,
  );

  await h.pay('e1');

  expect([reads, h.outcomes.some(({ kind }) => kind === 'processed')]).toEqual([expected, commits]);
});

it('a path that 0.23.1 recorded with a step stops only a handler that still reads it', async () => {
  let [name, isDown, calls] = ['purse.cents', true, 0];
  const paid: Handler = async (event, work) => {
    await adding49(name)(event, work);
    await work.step('call', async () => ++calls);
    if (isDown) throw new Error('down');
  };
  const h = await twoReleases({
    sources: (api) => api.defineSources({ ledger: { provider: api.hmac(SHOP), on: { paid } } }),
  });
  await h.stage.put('accounts', ITEM);
  await h.earlier().deliver('ledger', { id: 'e1', type: 'paid' });
  isDown = false;
  await h.current.pass(hours(1));
  expect(await h.stage.items('accounts')).toEqual([ITEM]);

  name = 'purse';
  await h.current.run('dlq redrive --all --yes');
  await h.current.pass(hours(1));

  expect([await h.stage.items('accounts'), calls]).toMatchObject([[{ purse: { cents: 1049 } }], 1]);
});
