import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { requireSourceName } from '../../../cli/base/known-source.ts';
import { matchesSource, type SourceFilter, sourceFlags } from '../../../cli/base/source-filter.ts';
import { tenantOption } from '../../../cli/toolkit/options.ts';

const KEYS = [
  'shop/acme#1',
  'shop/acme2#1',
  'shop/Acme#1',
  'shop2/acme#1',
  'stripe#shop/acme#1',
  'repair:fix:shop/acme#1',
  'outbox:#shop/acme#1#1',
  'outbox:#stripe#x/acme#1',
  'also:/acme#name',
];

describe('the source and tenant filters', () => {
  it.each<[SourceFilter, readonly string[]]>([
    [{}, KEYS],
    [{ source: 'shop' }, ['shop/acme#1', 'shop/acme2#1', 'shop/Acme#1']],
    [{ source: 'shop/acme' }, ['shop/acme#1']],
    [{ source: 'shop', tenant: 'acme' }, ['shop/acme#1']],
    [{ source: 'shop/acme', withRepairs: true }, ['shop/acme#1', 'repair:fix:shop/acme#1']],
    [{ source: 'repair:fix:shop' }, ['repair:fix:shop/acme#1']],
    [{ source: 'outbox:', tenant: 'acme' }, ['outbox:#shop/acme#1#1']],
    [{ source: 'stripe', tenant: 'acme' }, []],
    [
      { tenant: 'acme' },
      ['shop/acme#1', 'shop2/acme#1', 'repair:fix:shop/acme#1', 'outbox:#shop/acme#1#1', 'also:/acme#name'],
    ],
  ])('%j matches %j', (filter, expected) => {
    expect(KEYS.filter((key) => matchesSource(key, filter))).toEqual(expected);
  });

  it('refuses a source and a --tenant that name different tenants', () => {
    expect(() => matchesSource('shop/acme#1', { source: 'shop/acme', tenant: 'beta' })).toThrow('different tenant');
  });

  it('keeps the tenant in the options of a suggested command', () => {
    const filters = [{}, { source: 'shop' }, { source: 'shop', tenant: 'acme' }, { tenant: 'acme' }];

    expect(filters.map(sourceFlags)).toEqual(['', ' --source shop', ' --source shop/acme', ' --tenant acme']);
  });

  it.each(['', 'a/b', 'a#b', 'a'.repeat(101)])('refuses the tenant %j in both spellings', (tenant) => {
    const command = new Command().exitOverride().configureOutput({ writeErr: () => {} });
    command.addOption(tenantOption('only this tenant'));

    expect(() => command.parse(['--tenant', tenant], { from: 'user' })).toThrow('a tenant ID');
    expect(() => requireSourceName({ sourceNames: ['shop'] }, `shop/${tenant}`)).toThrow('a tenant ID');
  });
});
