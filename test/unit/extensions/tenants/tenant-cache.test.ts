import { describe, expect, it } from 'vitest';
import type { TenantResult } from '../../../../lambda/extensions/tenants/look-up-tenant.ts';
import { createTenantCache, MAX_KNOWN, MAX_OTHERS } from '../../../../lambda/extensions/tenants/tenant-cache.ts';
import { createManualClock } from '../../../support/manual-clock.ts';
import { makeTenantReceiver } from './a-tenant-receiver.ts';

const failing = () => Promise.reject(new Error('the store is down'));

describe('a change in the store of tenants', () => {
  it.each([
    ['a new tenant', 'new'],
    ['a new secret', 'acme'],
    ['the first secret', 'bare'],
  ])('lets %s work within five seconds', async (_case, name) => {
    const { statusOf, shops, receiver } = await makeTenantReceiver();
    shops.set('bare', { id: 't3', secrets: [] });
    await statusOf(name, 'the-new-secret');
    shops.set(name, { id: 't3', secrets: ['the-new-secret'] });

    receiver.clock.advance(4999);
    expect(await statusOf(name, 'the-new-secret')).toBe(401);
    receiver.clock.advance(1);
    expect(await statusOf(name, 'the-new-secret')).toBe(200);
  });

  it.each([
    ['is removed', () => undefined, 401],
    ['has another secret', () => ({ id: 't1', secrets: 'another' }), 401],
    ['cannot be looked up', failing, 503],
  ])('stops a secret 50 seconds after its lookup began, if the tenant %s', async (_case, find, status) => {
    const { statusOf, store, receiver, shops } = await makeTenantReceiver();
    store.find = (name) => {
      receiver.clock.advance(1500);
      return shops.get(name);
    };
    await statusOf('acme');
    store.find = find;

    receiver.clock.advance(50_000 - 1500 - 1);
    expect(await statusOf('acme')).toBe(200);
    receiver.clock.advance(1);
    expect(await statusOf('acme')).toBe(status);
  });

  it('stops a removed tenant as soon as any lookup has missed it', async () => {
    const { statusOf, shops, receiver } = await makeTenantReceiver();
    await statusOf('acme');
    shops.delete('acme');
    receiver.clock.advance(5000);

    expect([await statusOf('acme', 'wrong'), await statusOf('acme')]).toEqual([401, 401]);
  });
});

describe('the lookups of one name', () => {
  it('are shared by concurrent deliveries', async () => {
    const { deliver, lookups } = await makeTenantReceiver();

    await Promise.all(['e1', 'e2', 'e3'].map((id) => deliver('acme', undefined, id)));

    expect(lookups).toEqual(['acme']);
  });

  it('are two for 10,000 deliveries in a minute', async () => {
    const { receiver, lookups } = await makeTenantReceiver();
    // The body is rejected after it has been verified, which spares the test 10,000 commits.
    for (let n = 0; n < 10_000; n += 1) {
      await receiver.sendSigned('shop/acme', { body: '{', secret: 'secret-of-acme' });
      receiver.clock.advance(6);
    }

    expect(new Set(receiver.rejections.map(({ kind }) => kind))).toEqual(new Set(['malformed']));
    expect(lookups).toHaveLength(2);
  });

  it.each(['acme', 'nobody'])('are one in five seconds for a flood of wrong signatures at %s', async (name) => {
    const { statusOf, receiver, lookups } = await makeTenantReceiver();

    for (let n = 0; n < 120; n += 1) {
      await statusOf(name, 'wrong');
      receiver.clock.advance(500);
    }

    expect(lookups).toHaveLength(12);
  });

  it('are one a second while they fail', async () => {
    const { statusOf, store, receiver, lookups } = await makeTenantReceiver();
    const { find } = store;
    store.find = failing;
    await statusOf('acme');
    store.find = find;

    receiver.clock.advance(999);
    expect([await statusOf('acme'), lookups.length]).toEqual([503, 1]);
    receiver.clock.advance(1);
    expect([await statusOf('acme'), lookups.length]).toEqual([200, 2]);
  });

  it('keep a cached tenant when they fail, and give 503 to a signature that may be of a new secret', async () => {
    const { statusOf, store, receiver, lookups } = await makeTenantReceiver();
    await statusOf('acme');
    store.find = failing;
    receiver.clock.advance(5000);

    const statuses = [await statusOf('acme', 'other'), await statusOf('acme'), await statusOf('acme', 'other')];

    expect([statuses, lookups.length]).toEqual([[503, 200, 503], 2]);
  });

  it('do not delay a correct signature while a wrong one waits for them', async () => {
    const { statusOf, store, receiver } = await makeTenantReceiver();
    await statusOf('acme');
    const [started, result] = [Promise.withResolvers<void>(), Promise.withResolvers<undefined>()];
    store.find = () => {
      started.resolve();
      return result.promise;
    };
    receiver.clock.advance(5000);
    const wrong = statusOf('acme', 'wrong');
    await started.promise;

    expect(await statusOf('acme')).toBe(200);

    result.resolve(undefined);
    expect(await wrong).toBe(401);
  });
});

describe('the bounds of the cache', () => {
  const found = (tenant: string): TenantResult => ({ kind: 'found', tenant, secrets: ['secret'] });

  function makeCache(resultOf: (name: string) => TenantResult) {
    const clock = createManualClock();
    let lookups = 0;
    const cache = createTenantCache(async (name) => {
      lookups += 1;
      return name === 'acme' ? found('acme') : resultOf(name);
    }, clock);
    return {
      clock,
      async isCached(name: string) {
        const before = lookups;
        await cache(name, 'start');
        return lookups === before;
      },
      async request(count: number, prefix = 'name') {
        for (let n = 0; n < count; n += 1) await cache(`${prefix}${n}`, 'start');
      },
    };
  }

  it.each<[string, TenantResult]>([
    ['misses', { kind: 'none', reason: 'unknown_tenant' }],
    ['failures', { kind: 'unavailable', reason: 'down' }],
    ["a tenant's other spellings", found('acme')],
  ])('let %s evict only each other', async (_case, result) => {
    const { isCached, request } = makeCache(() => result);
    await isCached('acme');

    await request(MAX_OTHERS);
    expect(await isCached('name0')).toBe(true);
    await request(1, 'next');
    expect(await isCached('name0')).toBe(false);
    await request(MAX_KNOWN, 'more');
    expect(await isCached('acme')).toBe(true);
  });

  it('evict the oldest of too many tenants', async () => {
    const { isCached, request } = makeCache(found);

    await request(MAX_KNOWN);
    expect(await isCached('name0')).toBe(true);
    await request(1, 'next');
    expect([await isCached('name1'), await isCached('name0')]).toEqual([true, false]);
  });

  it("protect a tenant's new name once its old one has expired", async () => {
    const { isCached, request, clock } = makeCache((name) => found(name === 'renamed' ? 'acme' : 'zeta'));
    await isCached('acme');
    clock.advance(50_000);
    await isCached('renamed');

    await request(MAX_OTHERS + 2);

    expect(await isCached('renamed')).toBe(true);
  });

  it('keep no invalid name, which may be of any length', async () => {
    const { isCached } = makeCache(() => ({ kind: 'none', reason: 'invalid_tenant_name' }));

    expect([await isCached('a'.repeat(101)), await isCached('a'.repeat(101))]).toEqual([false, false]);
  });
});
