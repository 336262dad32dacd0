/** Checks the `shopify-orders` template against a model of a shop. Set `SEED` for the first seed, and `SEEDS` to run more. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { copyTemplate } from '../../../support/payments/template.ts';
import { playOrders, type Template } from './play-orders.ts';

const ORDERS = 58;

const importTemplate = (): Promise<Template> => import(join(copyTemplate('shopify-orders'), 'lambda/webhooks.ts'));

it('keeps parcels, emails and fulfillments exact, and parks nothing', { timeout: 1_800_000 }, async () => {
  const template = await importTemplate();
  const [first, count] = [Number(process.env['SEED'] ?? 1), Number(process.env['SEEDS'] ?? 2)];
  const totals: Record<string, number> = {};

  for (let seed = first; seed < first + count; seed++) {
    const { problems, counts } = await playOrders(template, String(seed), ORDERS);

    expect(problems, `SEED=${seed}`).toEqual([]);
    for (const [name, times] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + times;
  }

  console.info(`${count * ORDERS} orders:`, totals);
  const { refusedFulfillments: _rare, ...usual } = totals;
  expect(Object.keys(usual).filter((name) => usual[name] === 0)).toEqual([]);
});

it('leaves paid orders unshipped without the hourly check', { timeout: 600_000 }, async () => {
  const { problems } = await playOrders(await importTemplate(), '1', ORDERS, false);

  expect(problems).toContainEqual(expect.stringMatching(/^shipment: 0 were created/));
});
