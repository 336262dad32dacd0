import { afterEach, expect, it } from 'vitest';
import { tables } from '../../../lambda/authoring/tables.ts';

afterEach(() => {
  delete process.env['ONCEHOOK_TABLE_orders'];
  delete process.env['AWS_LAMBDA_FUNCTION_NAME'];
});

it('a table has the name that the stack gave it, looked up when it is used', () => {
  process.env['ONCEHOOK_TABLE_orders'] = 'Shop-Orders-1';

  expect(tables['orders']).toBe('Shop-Orders-1');
});

it('a table has its key for a name in tests of a handler', () => {
  expect(tables['orders']).toBe('orders');
});

it('a table that the construct was not given is an error in Lambda', () => {
  process.env['AWS_LAMBDA_FUNCTION_NAME'] = 'receive';

  expect(() => tables['orders']).toThrow('unknown table orders: add it to the `tables` prop of the construct');
});
