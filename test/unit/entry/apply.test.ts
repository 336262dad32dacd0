import { expect, it } from 'vitest';
import { keyAttributesIn } from '../../../lambda/entry/apply.ts';

it('keyAttributesIn looks up key attributes by the deployed table name, if the stack knows them', () => {
  const keysOf = keyAttributesIn({
    tables: { orders: 'Shop-Orders-1', legacy: 'legacy' },
    keyAttributes: { orders: ['customer', 'placedAt'] },
  });

  expect([keysOf('Shop-Orders-1'), keysOf('legacy'), keysOf('orders')]).toEqual([
    ['customer', 'placedAt'],
    undefined,
    undefined,
  ]);
});
