import { describe, expect, it } from 'vitest';
import { RULE_KEYS_KEY } from '../../../../../lambda/adapters/dynamodb/key-record.ts';
import { WINDOWS_KEY } from '../../../../../lambda/contract.ts';
import { formatAttribute, viewTable } from '../../../emulator/console/table-view.ts';

it('the view of the inbox leaves out the window record', async () => {
  const Items = [
    { id: { S: WINDOWS_KEY }, until14: { N: '1' } },
    { id: { S: RULE_KEYS_KEY } },
    { id: { S: 'shop#a' } },
  ];

  const view = await viewTable({ send: async () => ({ Items }) } as never, 'inbox', 'Inbox');

  expect(view).toMatchObject({ columns: ['id'], rows: [['shop#a']] });
});

describe('formatAttribute', () => {
  it.each([
    [undefined, ''],
    [{ S: 'text' }, 'text'],
    [{ N: '12345678901234567890123456789012345678' }, '12345678901234567890123456789012345678'],
    [{ BOOL: false }, 'false'],
    [{ NULL: true } as const, 'null'],
    [{ B: new Uint8Array(3) }, '3 bytes'],
    [{ L: [{ N: '1' }, { S: 'a' }] }, '[1, a]'],
    [{ M: { account: { S: 'a' }, list: { L: [] } } }, '{account: a, list: []}'],
    [{ SS: ['a', 'b'] }, 'a, b'],
  ])('formats %j as %j', (value, text) => {
    expect(formatAttribute(value)).toBe(text);
  });
});
