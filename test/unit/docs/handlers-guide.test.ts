/** Runs the samples of the handlers guide that move money. */
import { compileFunction } from 'node:vm';
import { transformSync } from 'esbuild';
import { expect, it } from 'vitest';
import * as oncehook from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing/test-receiver.ts';
import { blocksOf } from './pages.ts';

const withdrawal = { type: 'withdraw', withdrawalId: 'w1', accountId: 'a', currency: 'eur', amount: 30 };

function aBank() {
  const sample = blocksOf('docs/guides/handlers.md').find(({ code }) => code.includes('const withdraw'));
  const { code } = transformSync(sample?.code ?? '', { loader: 'ts', format: 'cjs' });
  const module: { exports: Record<string, oncehook.Handler> } = { exports: {} };
  compileFunction(code, ['module', 'require'])(module, () => oncehook);
  const sources = oncehook.defineSources({ bank: { provider: oncehook.standardWebhooks(), on: module.exports } });
  return testReceiver({ sources, tables: { accounts: { partitionKey: 'accountId' } } });
}

it('the withdrawal sample debits twins once, declines an overdraft, and parks an invalid withdrawal', async () => {
  await using receiver = await aBank();
  receiver.seed('accounts', { accountId: 'a', balance_eur: 100, balance_jpy: 500 });
  const invalid = [{ withdrawalId: '' }, { withdrawalId: 'w3', amount: -5 }, { withdrawalId: 'w4', currency: null }];

  for (const change of [{}, {}, { withdrawalId: 'w2', amount: 80 }, ...invalid])
    await receiver.send('bank', { ...withdrawal, ...change });
  await receiver.drain();

  expect(receiver.items('accounts')).toEqual([{ accountId: 'a', balance_eur: 70, balance_jpy: 500 }]);
  expect(receiver.messages).toMatchObject([{ topic: 'withdrawal.declined', payload: { withdrawalId: 'w2' } }]);
  expect(receiver.parked).toHaveLength(invalid.length);
});

it('the withdrawal sample does not debit the twin of a declined withdrawal after a deposit', async () => {
  await using receiver = await aBank();
  await receiver.send('bank', withdrawal);
  receiver.seed('accounts', { accountId: 'a', balance_eur: 100 });

  const { outcome } = await receiver.send('bank', withdrawal);

  expect([outcome, receiver.items('accounts')]).toEqual(['duplicate', [{ accountId: 'a', balance_eur: 100 }]]);
});
