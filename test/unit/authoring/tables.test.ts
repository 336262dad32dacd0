import { afterEach, expect, it } from 'vitest';
import { tables } from '../../../lambda/authoring/tables.ts';

afterEach(() => {
  delete process.env['ONCEHOOK_TABLE_orders'];
  delete process.env['AWS_LAMBDA_FUNCTION_NAME'];
});

it('tables returns the deployed table name, read from the environment on each access', () => {
  process.env['ONCEHOOK_TABLE_orders'] = 'Shop-Orders-1';

  expect(tables['orders']).toBe('Shop-Orders-1');
});

it('tables returns the key itself outside Lambda, for handler tests', () => {
  expect(tables['orders']).toBe('orders');
});

it('tables throws in Lambda for a key that was not passed to the construct', () => {
  process.env['AWS_LAMBDA_FUNCTION_NAME'] = 'receive';

  expect(() => tables['orders']).toThrow('unknown table orders: add it to the `tables` prop of the construct');
});
