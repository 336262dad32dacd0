/** The `dlq`, `inbox` and `sequence` commands and the console, on events that two tenants have really delivered. */
import { describe, expect, it } from 'vitest';
import { createApp } from '../../../../cli/console/server/app.ts';
import { defineSources, type Handler, hmac, type OrderRule, Permanent } from '../../../../lambda/oncehook.ts';
import { SHOP } from '../../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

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
        paid: (_event, work) => {
          work.alsoOnce('o7');
          return work.step('pay', async () => {});
        },
        broken: () => Promise.reject(new Permanent('no such plan')),
        failing: () => Promise.reject(new Error('the ledger is closed')),
        updated: ordered(),
        scoped: ordered('orders'),
      },
    },
  });
  const h = await createTestSystem({ sources });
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

describe('inbox', () => {
  it.each([
    ['--source mall', ['mall acme', 'mall acme2']],
    ['--source mall/acme', ['mall acme']],
    ['--tenant acme2', ['mall acme2']],
    ['--all --yes --tenant acme --status processed', ['also: acme', 'mall acme']],
    ['--all --yes --source also: --tenant acme', ['also: acme']],
  ])('list %s selects by key', async (filter, expected) => {
    const h = await twoTenants();
    await h.both('1001', 'broken');
    await h.both('1002', 'paid');

    const rows = await h.json(`inbox list ${filter}`);

    expect(rows.map(({ source, tenant }) => `${source} ${tenant}`).sort()).toEqual(expected);
  });

  it('list names the tenants if --tenant matches none', async () => {
    const h = await twoTenants();
    await h.both('1001', 'broken');

    expect((await h.run('inbox list --tenant Acme')).notes).toContain('tenant: acme (1), acme2 (1)');
  });

  it.each([
    ['mall 1001 --tenant acme', 'mall'],
    ['mall/acme 1001', 'mall'],
    ['1001 --tenant acme', 'mall'],
    ['also: o7 --tenant acme', 'also:'],
  ])("clear %s leaves the other tenant's equal row", async (name, source) => {
    const h = await twoTenants();
    await h.both('1001', 'paid');
    const before = await h.others();

    const [cleared] = await h.json(`inbox clear ${name} --reason test --yes`);

    expect(cleared).toMatchObject({ kind: 'cleared', source, tenant: 'acme' });
    expect(cleared.redeliver).not.toContain('--queue outbox');
    expect(await h.json(`inbox show ${name}`)).toMatchObject([{ status: 'cleared' }]);
    expect([before.length, await h.others()]).toEqual([2, before]);
  });

  it.each(['mall 1001', '1001', 'also: o7'])('clear %s asks for the tenant', async (name) => {
    const h = await twoTenants();
    await h.both('1001', 'paid');

    const result = await h.run(`inbox clear ${name} --reason test --yes`);

    expect(result).toMatchObject({ code: 1, notes: expect.stringContaining('add --tenant') });
  });

  it("clear suggests the tenant's own alsoOnce name for an event that it superseded", async () => {
    const h = await twoTenants();
    for (const id of ['1001', '1002']) await h.both(id, 'paid');

    expect((await h.run('inbox clear mall/acme 1002 --reason test')).notes).toContain('inbox clear also:/acme NAME');
    expect((await h.run('inbox clear also:/acme o7 --reason test')).notes).toContain('This alsoOnce name was APPLIED');
  });
});

describe.each([
  ['updated', 'mall'],
  ['scoped', 'scope:orders'],
])('the sequence of the rule %s', (type, prefix) => {
  async function frozen() {
    const h = await twoTenants();
    for (const version of [50, 6]) await h.both(`e${version}`, type, { version });
    return h;
  }

  it('is reset for one tenant only', async () => {
    const h = await frozen();

    const { printed, notes } = await h.run('sequence reset e6 --tenant acme --reason test --yes --json');

    expect(JSON.parse(printed.at(-1) ?? '')).toMatchObject({ key: `${prefix}/acme#o7`, tenant: 'acme' });
    expect(notes).toContain('events replay mall/acme e6');
    expect(await h.json(`sequence show ${prefix} o7 --tenant acme`)).toMatchObject([{ tenant: 'acme', sequence: '6' }]);
    expect(await h.json(`sequence show ${prefix}/acme2 o7`)).toMatchObject([
      { sequence: '50', holder: 'mall/acme2#e50', resets: [] },
    ]);
  });

  it('is neither shown nor reset without a tenant', async () => {
    const h = await frozen();

    for (const command of [`show ${prefix} o7`, 'reset mall e6 --reason test --yes'])
      expect(await h.run(`sequence ${command}`)).toMatchObject({
        code: 1,
        notes: expect.stringContaining('add --tenant'),
      });
  });
});

describe('the console', () => {
  async function aConsole(type: string) {
    const h = await twoTenants();
    await h.both('1001', type);
    const connect = async () => ({ deployment: h.deployment, monitoring: undefined as never });
    const app = createApp(
      { name: '', connect, canWrite: true, operator: '', clock: h.clock, emulator: undefined },
      't',
    );
    const request = (path: string) => app.request(`/t/api/${path}`, { headers: { host: 'localhost' } });
    const get = async (path: string) => Object(await (await request(path)).json());
    const keysOf = async (path: string) => (await get(path)).events.map(({ key }: { key: string }) => key).sort();
    return { ...h, request, get, keysOf };
  }

  it.each([
    ['source=mall', ['mall/acme#1001', 'mall/acme2#1001']],
    ['tenant=acme', ['mall/acme#1001']],
    ['q=1001&tenant=acme', ['mall/acme#1001']],
    ['q=1001&source=mall/acme2', ['mall/acme2#1001']],
    ['q=vip&tenant=acme', ['mall/acme#1001']],
  ])('lists events by %s', async (query, keys) => {
    expect(await (await aConsole('paid')).keysOf(`events?${query}`)).toEqual(keys);
  });

  it("finds every tenant's event with an ID, even if a source without tenants has it too", async () => {
    const { deliver, keysOf } = await aConsole('paid');
    await deliver('1001');

    expect(await keysOf('events?q=1001')).toEqual(['mall/acme#1001', 'mall/acme2#1001', 'shop#1001']);
  });

  it('says so if more tenants have an ID than it can list', async () => {
    const { get, sendSigned } = await aConsole('paid');
    for (let n = 0; n < 50; n += 1)
      await sendSigned(`mall/t${n}`, { body: '{"id":"1001","type":"broken"}', secret: SECRET });

    expect(await get('events?q=1001')).toMatchObject({ mayMissTenants: true });
  });

  it('keeps the tenant in its selection of waiting events, and in the commands for them', async () => {
    const { get } = await aConsole('failing');

    expect(await get('waiting-events?status=failed&tenant=acme')).toMatchObject({
      events: [{ key: 'mall/acme#1001' }],
      commands: { retry: 'npx oncehook events retry --tenant acme' },
    });
  });

  it.each(['tenant=a/b', 'tenant=acme&source=mall/acme2'])('rejects the filter %s', async (query) => {
    expect((await (await aConsole('paid')).request(`events?${query}`)).ok).toBe(false);
  });
});
