import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { defineSources, standardWebhooks, stripe } from '../../../lambda/oncehook.ts';
import { testReceiver, testSchedules } from '../../../packages/local/testing.ts';
import { blocksOf, sectionOf } from './pages.ts';

/** Imports the first sample under a heading of the guide. */
async function sampleUnder(heading: string) {
  // Inside the repository, so that its imports resolve, and in a folder that the linters ignore.
  mkdirSync('dist', { recursive: true });
  const folder = resolve(mkdtempSync('dist/guide-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [code = ''] = /(?<=```ts\n).*?(?=```)/s.exec(sectionOf('docs/guides/ordering.md', heading)) ?? [];
  writeFileSync(join(folder, 'sample.ts'), code);
  return import(join(folder, 'sample.ts'));
}

it.each([
  ['Keep the newest version with `order`', { status: 'canceled' }],
  ['Fetch the current state with `serialize`', { status: 'canceled' }],
])('the sample under "%s" passes every schedule', async (heading, expected) => {
  const { rule } = await sampleUnder(heading);
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { changed: rule } } });
  const current = { id: 'a' };
  const api = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => Response.json(current));
  onTestFinished(() => api.mockRestore());

  await testSchedules({
    receiver: () => testReceiver({ sources, tables: { accounts: { partitionKey: 'id' } } }),
    events: ['active', 'canceled'].map((status, version) => ({
      source: 'shop',
      body: { type: 'changed', id: 'a', status, version, data: { object: { id: 'a' } } },
      occur: () => Object.assign(current, { status }),
    })),
    check: (receiver) => expect(receiver.items('accounts')).toMatchObject([expected]),
  });
});

it('a payment and two refunds leave the same balance in every order, with duplicates and crashes', async () => {
  const { paid, refunded } = await sampleUnder('A refund before its payment');
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid, refunded } } });
  const tables = { accounts: { partitionKey: 'id' }, payments: { partitionKey: 'id' } };

  await testSchedules({
    receiver: () => testReceiver({ sources, tables }),
    events: [
      { type: 'paid', account: 'a', amount: 100 },
      { type: 'refunded', amount: 30 },
      { type: 'refunded', amount: 5 },
    ].map((body) => ({ source: 'shop', body: { ...body, paymentId: 'p' } })),
    check(receiver) {
      expect(receiver.items('accounts')).toEqual([{ id: 'a', balance: 65 }]);
      expect(receiver.parked).toEqual([]);
    },
  });
});

it('without serialize, that sample fails with the schedule that the testing guide prints', async () => {
  const { rule } = await sampleUnder('Fetch the current state with `serialize`');
  const type = 'customer.subscription.updated';
  const sources = defineSources({ stripe: { provider: stripe(), on: { [type]: rule.handle } } });
  const subscription = { id: 'sub_1' };
  const api = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => Response.json(subscription));
  onTestFinished(() => api.mockRestore());

  const run = testSchedules({
    receiver: () => testReceiver({ sources, tables: { accounts: { partitionKey: 'id' } } }),
    events: ['active', 'canceled'].map((status, n) => ({
      source: 'stripe',
      body: { id: `evt_${n + 1}`, type, data: { object: { id: 'sub_1' } } },
      occur: () => Object.assign(subscription, { status }),
    })),
    check: (receiver) => expect(receiver.items('accounts')).toMatchObject([{ status: 'canceled' }]),
  });

  const printed = blocksOf('docs/guides/testing.md').find(({ language }) => language === 'text');
  await expect(run).rejects.toThrow(printed?.code.trim() ?? expect.fail('The guide prints no schedule.'));
});
