/** Events whose order cannot be decided. */

import { expect } from 'vitest';
import type { Handler, OrderRule } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../config.ts';
import { fieldOf } from '../../history/a-parking-shop.ts';
import { group } from './case.ts';

/** Stores the event's amount as the balance. */
const store: Handler = async (event, work) =>
  work.write({ Put: { TableName: TABLES.accounts, Item: { accountId: 'cus_7', balance: fieldOf(event, 'amount') } } });

const orderedBy = (sequence: OrderRule['sequence']) => ({
  handle: store,
  order: { resource: () => 'cus_7', sequence },
});

export const ORDER = group('order', (walk) => {
  for (const [title, first, second, command] of [
    ['the parked event is the newer', 1, 2, '--process-ambiguous'],
    ['the parked event is the older', 2, 1, 'discard'],
  ] as const) {
    walk('OrderTie', title, async (shop, read) => {
      const at = Math.floor(shop.clock.now() / 1000);
      const edit = (id: string, amount: number, inSecond = at) =>
        shop.send(id, { amount, at: inSecond, ms: inSecond * 1000 + amount });
      await shop.deploy({ on: { paid: orderedBy((event) => fieldOf(event, 'at')) } });
      await edit('evt_1', first);
      await edit('evt_2', second);
      await (await read())(command);
      expect(await shop.balance()).toBe(2);
      await shop.deploy({ on: { paid: orderedBy((event) => fieldOf(event, 'ms')) } });
      await edit('evt_4', 4, at + 5);
      await edit('evt_3', 3, at + 5);
      return 4;
    });
  }

  walk('MixedUnits', 'every rule returns milliseconds', async (shop, read) => {
    const inUnit = (factor: number) => orderedBy((event) => fieldOf(event, 'at') * factor);
    await shop.deploy({ on: { paid: inUnit(1000), voided: inUnit(1) } });
    await shop.send('evt_1', { amount: 1 });
    await shop.send('evt_2', { amount: 2, type: 'voided' });
    const follow = await read();
    await shop.deploy({ on: { paid: inUnit(1000), voided: inUnit(1000) } });
    await follow('redrive');
    expect(await shop.balance()).toBe(2);
    await shop.send('evt_3', { amount: 3 });
    await shop.send('evt_4', { amount: 4, type: 'voided' });
    return 4;
  });
});
