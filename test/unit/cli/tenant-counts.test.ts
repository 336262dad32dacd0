import { describe, expect, it } from 'vitest';
import { createTenantCounts } from '../../../cli/toolkit/tenant-counts.ts';

function linesOf(keys: readonly string[]): readonly string[] {
  const lines: string[] = [];
  createTenantCounts('event', keys).print({ note: (line) => lines.push(line) });
  return lines;
}

describe('the count for each tenant', () => {
  it('is not printed if no item has a tenant', () => {
    expect(linesOf(['stripe#a/b'])).toEqual([]);
  });

  it('lists the largest first, and counts the items without a tenant', () => {
    expect(linesOf(['shop/acme#1', 'shop/__proto__#1', 'repair:fix:shop/__proto__#1', 'stripe#1'])).toEqual([
      'Any tenant can use this tag. The selection covers 2 tenants. To select one, add --tenant.',
      '  __proto__: 2 events',
      '  acme: 1 event',
      '  without a tenant: 1 event',
    ]);
  });

  it('lists 20 tenants, and sums the others', () => {
    const lines = linesOf(Array.from({ length: 46 }, (_, n) => `shop/t${n % 23}#${n}`));

    expect(lines.slice(21)).toEqual(['  … and 3 more tenants: 6 events']);
  });
});
