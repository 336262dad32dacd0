/** Runs the files that "Install and configure" tells its reader to copy. */
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { testReceiver } from '../../../packages/local/testing.ts';
import { blocksOf, textOf } from '../../support/docs/pages.ts';
import { loadModule } from './load-sample.ts';

const PAGE = 'docs/guides/getting-started.md';

it('the copied files apply an event once, and consume its message without a mail API', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  const api = vi.spyOn(globalThis, 'fetch').mockRejectedValue(new Error('There is no mail API.'));
  onTestFinished(() => {
    for (const spy of [log, api]) spy.mockRestore();
  });
  const [link] = /(?<=\]\()[^)]+\/consumer\.ts/.exec(textOf(PAGE)) ?? expect.fail('The page links no consumer.');
  const entry = blocksOf('docs/guides/handlers.md').find(({ file }) => file === 'lambda/webhooks.ts') ?? expect.fail();
  const modules = { './consumer.ts': loadModule(textOf(join(dirname(PAGE), link))) };
  const { sources, consumer } = Object(loadModule(entry.code, {}, modules));
  await using receiver = await testReceiver({ sources, consumer, tables: { accounts: { partitionKey: 'accountId' } } });
  const object = { id: 'in_1', customer: 'cus_1', currency: 'eur', amount_paid: 4900 };

  for (const _ of [1, 2]) await receiver.send('stripe', { id: 'evt_1', type: 'invoice.paid', data: { object } });
  await receiver.drain();

  expect(receiver.items('accounts')).toEqual([{ accountId: 'cus_1', balance_eur: 4900 }]);
  expect(receiver.parked).toEqual([]);
  expect(log).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('4900'));
});
