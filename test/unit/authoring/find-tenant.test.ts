import { describe, expect, it } from 'vitest';
import { defineSources, github, type Handler, tables } from '../../../lambda/oncehook.ts';

const handle: Handler = async () => {};
const on = { push: handle };

describe('the findTenant option', () => {
  it('accepts a lookup that reads an item, and one that returns an integer ID', () => {
    const sources = defineSources({
      shop: {
        provider: github(),
        async findTenant(name, { get }) {
          const shop = await get({ TableName: tables['shops'], Key: { slug: name } });
          return shop && { id: shop.id, secrets: [shop.secret] };
        },
        on,
      },
      store: { provider: github(), findTenant: (name) => (name === 'acme' ? { id: 7, secrets: ['s'] } : null), on },
    });

    expect([...sources.values()].map(({ findTenant }) => typeof findTenant)).toEqual(['function', 'function']);
  });

  it('is absent from a source without tenants', () => {
    expect(defineSources({ shop: { provider: github(), on } }).get('shop')).not.toHaveProperty('findTenant');
  });

  it('rejects a map of tenants without quoting its secrets', () => {
    const findTenant = { acme: 'whsec_1' } as never;

    expect(() => defineSources({ shop: { provider: github(), findTenant, on } })).toThrow(
      /^source "shop": needs findTenant to be a function of the tenant's name$/,
    );
  });
});
