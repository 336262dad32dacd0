import { describe, expect, it } from 'vitest';
import type { OutcomeEvent } from '../../../lambda/core/handler/hooks.ts';
import type { Handler, OrderRule, WebhookEvent } from '../../../lambda/oncehook.ts';
import { aTenantWorker, type Order, tenantSources } from '../../support/flows/a-tenant-worker.ts';

const order: OrderRule<Order> = { resource: ({ body }) => body.order, sequence: ({ body }) => body.version };
const nothing: Handler<Order> = async () => {};
const named: Handler<Order> = async ({ body }, work) => {
  work.alsoOnce(`${body.order}-${body.version}`);
  await work.step('pay', async () => {});
};

const keysIn = (rows: readonly Readonly<Record<string, unknown>>[]): readonly unknown[] =>
  rows.map(({ id, resource }) => id ?? resource).toSorted();

describe('order', () => {
  it.each([
    ['its source', { handle: nothing, order }],
    ['a scope', { handle: nothing, order: { ...order, scope: 'orders' } }],
  ])('in %s supersedes only the events of the same tenant', async (_, paid) => {
    const { run } = await aTenantWorker(tenantSources({ on: { paid } }));

    const outcomes = [
      await run('plain', 'e1', { version: 9 }),
      await run('shop/acme', 'e1', { version: 7 }),
      await run('shop/bolt', 'e1', { version: 1 }),
      await run('shop/acme', 'e2', { version: 2 }),
    ];

    expect(outcomes).toEqual(['processed', 'processed', 'processed', 'superseded']);
  });

  it("in a new scope starts from the same tenant's sequence in another source", async () => {
    const sources = new Map(tenantSources({ on: { paid: { handle: nothing, order } } }));
    const { run } = await aTenantWorker(sources);
    await run('market/acme', 'e1', { version: 7 });
    await run('plain', 'e1', { version: 7 });

    const scoped = tenantSources({ on: { paid: { handle: nothing, order: { ...order, scope: 'orders' } } } });
    for (const [name, source] of scoped) sources.set(name, source);

    const outcomes = [await run('shop/acme', 'e2', { version: 1 }), await run('shop/bolt', 'e2', { version: 1 })];
    expect(outcomes).toEqual(['superseded', 'processed']);
  });
});

it("alsoOnce joins one tenant's events across sources, and nobody else's", async () => {
  const { run } = await aTenantWorker(tenantSources({ on: { paid: named } }));

  const outcomes = [];
  for (const source of ['plain', 'shop/acme', 'shop/bolt', 'shop/Acme', 'market/acme'])
    outcomes.push(await run(source, 'e1', { version: 1 }));

  expect(outcomes).toEqual(['processed', 'processed', 'processed', 'processed', 'duplicate']);
});

it.each([
  ['shop/acme', '/acme'],
  ['plain', ''],
])('the rows of %s have their documented keys', async (source, suffix) => {
  const handle: Handler<Order> = async (event, work) => {
    work.emit('noted', {});
    await named(event, work);
  };
  const paid = { handle, order: { ...order, scope: 'orders' }, serialize: () => 'k' };
  const { run, receiver } = await aTenantWorker(tenantSources({ on: { paid } }));

  await run(source, '1001', { version: 1 });

  expect(keysIn(await receiver.stage.items('inbox'))).toEqual([`also:${suffix}#o7-1`, `${source}#1001`]);
  expect(keysIn(await receiver.stage.items('outbox'))).toEqual([`${source}#1001#1`]);
  expect(keysIn(await receiver.stage.items('sequences'))).toEqual(
    [`lock:${suffix}#k`, `scope:orders${suffix}#o7`, `${source}#o7`].toSorted(),
  );
});

it.each([false, true])('steps and objects have keys of their tenant (after alsoOnce: %s)', async (isNamed) => {
  const keys: string[][] = [];
  const paid: Handler<Order> = async (_, work) => {
    if (isNamed) work.alsoOnce('1001');
    const byId = await work.step('a', async (key) => key, { key: 'event-id' });
    keys.push([byId, await work.step('b', async (key) => key), work.objectKey('invoice.pdf')]);
  };
  const { run } = await aTenantWorker(tenantSources({ on: { paid } }));

  for (const source of ['shop/acme', 'shop/bolt', 'plain']) await run(source, '1001');

  expect(keys.map(([byId]) => byId)).toEqual(['acme/1001', 'bolt/1001', '1001']);
  expect(new Set(keys.flat()).size).toBe(9);
});

describe('rateLimit', () => {
  it.each([
    ['without a key is one limit for all tenants', undefined, ['acme']],
    ['with a key that has the same value is a limit for each tenant', () => 'same', ['acme', 'bolt']],
    ['gives its key the tenant', ({ tenant }: Pick<WebhookEvent, 'tenant'>) => tenant, ['acme', 'bolt']],
  ])('%s', async (_, key, admitted) => {
    const seen: unknown[] = [];
    const paid: Handler<Order> = async ({ tenant }) => void seen.push(tenant);
    const { run } = await aTenantWorker(tenantSources({ on: { paid }, rateLimit: { perSecond: 0.1, key } }));

    await run('shop/acme', 'e1');
    await run('shop/acme', 'e2');
    await run('shop/bolt', 'e1');

    expect(seen).toEqual(admitted);
  });
});

it.each([
  ['shop/acme', { source: 'shop', tenant: 'acme' }],
  ['plain', { source: 'plain' }],
])('the hooks of %s get %j', async (source, names) => {
  const seen: OutcomeEvent[] = [];
  const sources = tenantSources(
    { on: { paid: nothing } },
    { around: (event, next) => seen.push(event) && next(), onOutcome: (event) => seen.push(event) },
  );

  await (await aTenantWorker(sources)).run(source, 'e1');

  expect(seen[0]).toMatchObject(names);
  expect(seen[1]).toStrictEqual({ ...names, id: 'e1', type: 'paid' });
});
