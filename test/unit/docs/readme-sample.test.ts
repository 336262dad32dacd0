import { compileFunction } from 'node:vm';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import * as oncehook from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing/test-receiver.ts';
import { testSchedules } from '../../../packages/local/testing/test-schedules.ts';
import { blocksOf } from './pages.ts';

/** Starts a receiver for the README's sample, as it is written. */
function aReceiver(env: object = {}) {
  const sample = blocksOf('README.md').find(({ language }) => language === 'ts')?.code ?? '';
  const module: { exports: { sources?: oncehook.Sources } } = { exports: {} };
  const { code } = transformSync(sample, { loader: 'ts', format: 'cjs' });
  compileFunction(code, ['module', 'require', 'process'])(module, () => oncehook, { env });
  const { sources = new Map() } = module.exports;
  return testReceiver({ sources, tables: { accounts: { partitionKey: 'accountId' } } });
}

const paid = (id: string, invoice: object = {}) => ({
  id,
  type: 'invoice.paid',
  data: { object: { id: 'in_1', customer: 'cus_1', currency: 'eur', amount_paid: 4900, ...invoice } },
});

it('credits twins once and another invoice once, in every schedule', async () => {
  await testSchedules({
    receiver: () => aReceiver(),
    events: [paid('evt_1'), paid('evt_2'), paid('evt_3', { id: 'in_2' })].map((body) => ({ source: 'stripe', body })),
    check: (receiver) => {
      expect(receiver.items('accounts')).toEqual([{ accountId: 'cus_1', currency: 'eur', balance: 9800 }]);
      expect(receiver.messages).toHaveLength(2);
    },
  });
});

it.each([
  ['parks an invoice in a second currency', { id: 'in_2', currency: 'jpy' }, 1],
  ['parks an invoice without an ID', { id: undefined }, 1],
  ['parks an invoice without a customer', { id: 'in_2', customer: null }, 1],
  ['skips a free invoice', { id: 'in_2', amount_paid: 0 }, 0],
])('%s', async (_title, invoice, parked) => {
  const receiver = await aReceiver();
  onTestFinished(receiver.close);
  await receiver.send('stripe', paid('evt_1'));

  await receiver.send('stripe', paid('evt_2', invoice));
  await receiver.drain();

  expect(receiver.items('accounts')).toEqual([{ accountId: 'cus_1', currency: 'eur', balance: 4900 }]);
  expect(receiver.messages).toHaveLength(1);
  expect(receiver.parked).toHaveLength(parked);
});

it.each([
  ['live', 200],
  ['test', 400],
])('responds to a live event in the %s stage with %i', async (stage, status) => {
  const receiver = await aReceiver({ STAGE: stage });
  onTestFinished(receiver.close);

  expect(await receiver.send('stripe', { ...paid('evt_1'), livemode: true })).toMatchObject({ status });
});
