import { describe, expect, it, onTestFinished } from 'vitest';
import { encodeFixture } from '../../../../lambda/extensions/history/fixture.ts';
import {
  defineSources,
  type Handler,
  hmac,
  onceConsumer,
  Permanent,
  publish,
  standardWebhooks,
} from '../../../../lambda/oncehook.ts';
import { testReceiver, testSchedules } from '../../testing.ts';

const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
const PAID = { id: '1', type: 'paid' };

const add =
  (amount: number): Handler =>
  async ({ tenant = 'none' }, work) => {
    const change = { UpdateExpression: 'ADD balance :amount', ExpressionAttributeValues: { ':amount': amount } };
    work.write({ Update: { TableName: 'accounts', Key: { tenant }, ...change } });
  };

const own = {
  provider,
  on: {
    paid: add(100),
    mailed: (async (_event, work) => work.emit('mail', 1)) satisfies Handler,
    broken: (({ tenant }) => Promise.reject(new Permanent(`no plan for ${tenant}`))) satisfies Handler,
    published: publish(['bus', 'queue']),
  },
  repairs: { tenfold: { paid: add(-90) } },
};

const sources = defineSources({
  own,
  shop: {
    ...own,
    async findTenant(name, { get }) {
      const shop = await get({ TableName: 'shops', Key: { name } });
      return shop && { id: shop.id, secrets: shop.secrets };
    },
  },
  standard: { provider: standardWebhooks(), findTenant: (id) => ({ id, secrets: 'not base64!' }), on: own.on },
});

async function aReceiver() {
  const receiver = await testReceiver({
    sources,
    consumer: onceConsumer(({ tenant }) => Promise.reject(new Permanent(`no address for ${tenant}`))),
    tables: { shops: { partitionKey: 'name' }, accounts: { partitionKey: 'tenant' } },
    targets: { bus: 'bus', queue: 'queue' },
  });
  onTestFinished(receiver.close);
  receiver.seed('shops', { name: 'acme', id: 'a', secrets: ['a1'] }, { name: 'bolt', id: 'b', secrets: ['b1'] });
  return receiver;
}

async function afterBothSent(type: string) {
  const receiver = await aReceiver();
  for (const tenant of ['acme', 'bolt']) await receiver.send('shop', { id: '1', type }, { tenant });
  await receiver.drain();
  return receiver;
}

describe('send with tenants', () => {
  it('applies the same event once for each tenant, and reports the ID that findTenant returned', async () => {
    const receiver = await afterBothSent('paid');
    await receiver.send('shop', PAID, { tenant: 'acme' });
    await receiver.send('own', PAID);

    expect(receiver.outcomes).toStrictEqual([
      { source: 'shop', tenant: 'a', ...PAID, outcome: 'processed' },
      { source: 'shop', tenant: 'b', ...PAID, outcome: 'processed' },
      { source: 'shop', tenant: 'a', ...PAID, outcome: 'duplicate' },
      { source: 'own', ...PAID, outcome: 'processed' },
    ]);
  });

  it('sees at once that a tenant was added, rotated or removed', async () => {
    const receiver = await aReceiver();
    const statuses = async (...secrets: readonly string[]) => {
      const sent = [await receiver.send('shop', PAID, { tenant: 'new' })];
      for (const secret of secrets) sent.push(await receiver.send('shop', PAID, { tenant: 'new', secret }));
      return sent.map(({ status }) => status);
    };
    const store = (...secrets: readonly string[]) => receiver.seed('shops', { name: 'new', id: 7, secrets });

    expect(await statuses('one')).toEqual([401, 401]);
    store('one');
    expect(await statuses('one', 'two', 'a1', '')).toEqual([200, 200, 401, 401, 401]);
    store('two', 'one');
    expect(await statuses('one', 'two')).toEqual([200, 200, 200]);
    store('two');
    expect(await statuses('one', 'two')).toEqual([200, 401, 200]);
    store();
    expect(await statuses('two')).toEqual([401, 401]);
  });

  it("responds with 401 if the provider's scheme cannot decode the tenant's secret", async () => {
    const receiver = await aReceiver();

    expect(await receiver.send('standard', PAID, { tenant: 'acme' })).toMatchObject({ status: 401 });
  });

  it('responds with 503 if findTenant returns an invalid ID', async () => {
    const receiver = await aReceiver();
    receiver.seed('shops', { name: 'odd', id: 'a/b', secrets: ['s'] });

    expect(await receiver.send('shop', PAID, { tenant: 'odd' })).toMatchObject({ status: 503, outcome: 'rejected' });
  });

  it('names findTenant as a possible user of a table that the test did not declare', async () => {
    await using receiver = await testReceiver({ sources, targets: { bus: 'bus', queue: 'queue' } });

    await expect(receiver.send('shop', PAID, { tenant: 'acme' })).rejects.toThrow(
      'A handler or findTenant used the unknown table "shops"',
    );
  });

  it.each([
    ['shop', {}, "shop has findTenant. Pass the name in the tenant's URL"],
    ['shop', { secret: 'a1' }, 'shop has findTenant'],
    ['shop', { tenant: 7 }, 'tenant: Expected a string'],
    ['shop/acme', {}, `pass the source "shop", with { tenant: 'acme' }`],
    ['own/acme', {}, 'Unknown source "own/acme"'],
    ['own', { tenant: 'acme' }, 'the event is for the tenant "acme", but own has no findTenant'],
    ['own', { secret: 'a1' }, 'secret has no effect'],
  ])('rejects a call for %s with %j', async (source, options, message) => {
    await expect((await aReceiver()).send(source, PAID, options as never)).rejects.toThrow(message);
  });

  it("sends an exported event to its tenant's ID, or to the name that the test passes", async () => {
    const receiver = await aReceiver();
    const event = { source: 'shop/a', eventId: '1', type: 'paid', receivedAt: '', headers: {}, itemIndex: undefined };
    const file = encodeFixture({ ...event, body: Buffer.from(JSON.stringify(PAID)) });

    await expect(receiver.send('own', file)).rejects.toThrow('own has no findTenant');
    expect(await receiver.send('shop', file)).toMatchObject({ status: 401 });
    expect((await receiver.send('shop', file, { tenant: 'acme' })).events).toMatchObject([{ tenant: 'a' }]);
    receiver.seed('shops', { name: 'a', id: 'a', secrets: ['a1'] });
    expect((await receiver.send('shop', file)).events).toMatchObject([{ tenant: 'a', outcome: 'duplicate' }]);
  });
});

describe('the results of a receiver with tenants', () => {
  it('give each parked event its own error, also after a redrive', async () => {
    const receiver = await afterBothSent('broken');
    receiver.redrive();
    await receiver.drain();

    expect(receiver.parked).toMatchObject([
      { source: 'shop', tenant: 'a', id: '1', error: { message: 'no plan for a' } },
      { source: 'shop', tenant: 'b', id: '1', error: { message: 'no plan for b' } },
    ]);
  });

  it('name the tenant of a message', async () => {
    const receiver = await afterBothSent('mailed');

    expect(receiver.messages).toStrictEqual(['a', 'b'].map((tenant) => ({ topic: 'mail', payload: 1, tenant })));
    expect(receiver.parked).toMatchObject([
      { source: 'outbox:', tenant: 'a', id: 'shop/a#1#1', error: { message: 'no address for a' } },
      { source: 'outbox:', tenant: 'b', id: 'shop/b#1#1', error: { message: 'no address for b' } },
    ]);
  });

  it('name the tenant of a published event', async () => {
    const receiver = await afterBothSent('published');
    await receiver.send('own', { id: '1', type: 'published' });
    await receiver.drain();

    const copies = receiver.published.map((each) => `${each.target} ${each.source} ${'tenant' in each && each.tenant}`);
    expect(copies.toSorted()).toEqual(
      ['bus', 'queue'].flatMap((target) => ['own false', 'shop a', 'shop b'].map((rest) => `${target} ${rest}`)),
    );
  });
});

describe('repair with tenants', () => {
  it('repairs one tenant, or all of them', async () => {
    const receiver = await afterBothSent('paid');
    const balances = () => receiver.items('accounts').map(({ balance }) => balance);

    receiver.repair('tenfold', 'shop', { tenant: 'b' });
    expect(await receiver.drain()).toMatchObject([{ source: 'repair:tenfold:shop', tenant: 'b' }]);
    expect(balances()).toEqual([100, 10]);
    receiver.repair('tenfold', 'shop');
    await receiver.drain();
    expect(balances()).toEqual([10, 10]);
  });

  it('rejects a tenant that would select nothing', async () => {
    const receiver = await afterBothSent('paid');

    expect(() => receiver.repair('tenfold', 'own', { tenant: 'a' })).toThrow('own has no event of the tenant "a"');
    expect(() => receiver.repair('tenfold', 'shop', { tenant: 'acme' })).toThrow('Its tenants have the IDs: a, b.');
    expect(() => receiver.repair('tenfold', 'shop/a')).toThrow('Unknown repair');
  });
});

it('testSchedules names the tenant of each event in a failing schedule', async () => {
  const run = testSchedules({
    receiver: aReceiver,
    events: ['acme', 'bolt'].map((tenant) => ({ source: 'shop', tenant, body: PAID })),
    check: ({ outcomes }) => outcomes[0]?.tenant === 'a',
  });

  await expect(run).rejects.toThrow('1. 1 of tenant b (paid): processed\n  2. 1 of tenant a (paid): processed');
});
