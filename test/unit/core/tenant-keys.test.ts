import { describe, expect, it } from 'vitest';
import { consumerKey, inboxKey, outboxId } from '../../../lambda/core/inbox/inbox-key.ts';
import {
  forTenant,
  isTenantName,
  splitTenant,
  tenantOfKey,
  withoutTenant,
} from '../../../lambda/core/inbox/tenant-keys.ts';
import { repairSource } from '../../../lambda/core/repair.ts';

describe('the tenant in a key', () => {
  it('leaves a source without a tenant unchanged', () => {
    expect(forTenant('shop', undefined)).toBe('shop');
    expect(splitTenant('shop')).toStrictEqual({ source: 'shop' });
  });

  it('comes before the event ID', () => {
    const source = forTenant('shop', 'acme');

    expect(inboxKey(source, '1001')).toBe('shop/acme#1001');
    expect(splitTenant(source)).toStrictEqual({ source: 'shop', tenant: 'acme' });
    expect(withoutTenant(source)).toBe('shop');
  });

  it.each(['1001', 'other/1001', 'shop/other#1001', '/other#', 'outbox:#shop/other#1'])(
    'does not depend on the event ID %s',
    (id) => {
      const keysOf = (source: string) => {
        const key = inboxKey(source, id);
        return [key, outboxId(key, 1), consumerKey(outboxId(key, 1)), inboxKey(repairSource('fix', source), id)];
      };

      expect(keysOf('shop/acme').map(tenantOfKey)).toEqual(Array(4).fill('acme'));
      expect(keysOf('shop').map(tenantOfKey)).toEqual(Array(4).fill(undefined));
    },
  );

  it('is not found in a message ID that Oncehook did not build', () => {
    expect(tenantOfKey('orders/1')).toBeUndefined();
    expect(tenantOfKey(consumerKey('orders/1'))).toBeUndefined();
  });

  it('has 1 to 100 letters, digits, dots, hyphens and underscores', () => {
    const valid = ['a', 'Acme-1_b.example', 'a'.repeat(100)];
    const invalid = ['', 'a'.repeat(101), 'a/b', 'a#b', 'a:b', 'a b', 'é', 'a\n'];

    expect([...valid, ...invalid].filter(isTenantName)).toEqual(valid);
  });
});
