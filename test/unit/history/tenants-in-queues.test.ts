/** The `dlq`, `inbox` and `sequence` commands and the console, on events that two tenants have really delivered. */
import { describe, expect, it } from 'vitest';
import { defineSources, type Handler, hmac, type OrderRule, Permanent } from '../../../lambda/oncehook.ts';
import { SHOP } from '../receive/a-receiver.ts';
import { aHistory } from './a-history.ts';

const SECRET = 'whsec_test-secret-1';
const TENANTS = ['acme', 'acme2'];

const nothing: Handler<unknown> = async () => {};
const ordered = (scope?: string) => {
  const order: OrderRule = { resource: () => 'o7', sequence: ({ body }) => Object(body).version };
  return { handle: nothing, order: scope === undefined ? order : { ...order, scope } };
};

async function twoTenants() {
  const sources = defineSources({
    mall: {
      provider: hmac(SHOP),
      findTenant: (id) => ({ id, secrets: SECRET }),
      tags: () => ['vip'],
      on: {
        paid: async (_event, work) => void work.alsoOnce('o7'),
        broken: () => Promise.reject(new Permanent('no such plan')),
        failing: () => Promise.reject(new Error('the ledger is closed')),
        updated: ordered(),
        scoped: ordered('orders'),
      },
    },
  });
  const h = await aHistory({ sources });
  return {
    ...h,
    /** Both tenants deliver the same event. */
    async both(id: string, type: string, more: object = {}): Promise<void> {
      for (const tenant of TENANTS) {
        h.clock.advance(1000);
        await h.sendSigned(`mall/${tenant}`, { body: JSON.stringify({ id, type, ...more }), secret: SECRET });
      }
    },
    /** The inbox rows of the tenant that no test changes. */
    others: async () => (await h.stage.items('inbox')).filter(({ id }) => String(id).includes('/acme2#')),
  };
}

describe('dlq', () => {
  it("discards one tenant's event, and leaves the other's equal one", async () => {
    const h = await twoTenants();
    await h.both('1001', 'broken');
    const before = await h.others();

    expect(await h.json('dlq discard --id 1001 --tenant acme --reason test --yes')).toMatchObject([{ tenant: 'acme' }]);

    expect(await h.json('dlq list')).toMatchObject([{ source: 'mall', tenant: 'acme2' }]);
    expect([before.length, await h.others()]).toEqual([1, before]);
  });

  it.each(['redrive', 'discard --reason test'])('%s --tag counts each tenant before it asks', async (command) => {
    const h = await twoTenants();
    await h.both('1001', 'broken');

    const { code, notes } = await h.run(`dlq ${command} --tag vip`);

    expect(code).toBe(1);
    expect(notes).toMatch(/ {2}acme: 1 message\n {2}acme2: 1 message\n.*Add --yes/s);
    expect(await h.json('dlq list')).toHaveLength(2);
  });

  it('redrive --tag does not ask if the tenant is named', async () => {
    const h = await twoTenants();
    await h.both('1001', 'broken');

    expect(await h.json('dlq redrive --tag vip --tenant acme')).toMatchObject([{ tenant: 'acme', kind: 'redriven' }]);
  });

  it('keeps the tenant in a suggestion for events that are waiting', async () => {
    const h = await twoTenants();
    await h.both('1001', 'failing');

    expect((await h.run('dlq redrive --tenant acme')).notes).toContain('events retry --tenant acme ');
    expect((await h.run('dlq redrive --tenant nobody')).notes).not.toContain('events retry');
    for (const id of ['1001 --tenant acme', 'mall/acme#1001'])
      expect((await h.run(`dlq show ${id}`)).notes).toContain('events retry mall/acme 1001 ');
  });
});
