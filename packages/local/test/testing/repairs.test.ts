import { describe, expect, it, onTestFinished } from 'vitest';
import { defineSources, type Handler, hmac, hours, Permanent, type RepairEntry } from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../testing.ts';

const add =
  (amount: number): Handler =>
  async (event, work) =>
    work.write({
      Update: {
        TableName: 'accounts',
        Key: { id: event.id },
        UpdateExpression: 'ADD balance :amount',
        ExpressionAttributeValues: { ':amount': amount },
      },
    });

const SHOP = { header: 'x-signature', id: '$.id', type: '$.type', redelivers: true } as const;

async function aReceiver(repair: RepairEntry<unknown>, paid = add(100), provider = hmac(SHOP)) {
  const broken = () => Promise.reject(new Permanent('no such plan'));
  const sources = defineSources({
    shop: { provider, on: { paid, other: add(1), broken }, repairs: { tenfold: { paid: repair, broken: add(7) } } },
  });
  const receiver = await testReceiver({ sources, dedupWindowDays: 14, tables: { accounts: { partitionKey: 'id' } } });
  onTestFinished(receiver.close);
  return {
    receiver,
    async repair() {
      receiver.repair('tenfold', 'shop');
      return (await receiver.drain()).map(({ id, outcome }) => `${id} ${outcome}`);
    },
  };
}

describe('receiver.repair', () => {
  it('runs once for each processed event that the repair has a handler for', async () => {
    const { receiver, repair } = await aReceiver(add(-90));
    for (const type of ['paid', 'other', 'broken']) await receiver.send('shop', { id: type, type });

    expect([await repair(), await repair()]).toEqual([['paid processed'], ['paid duplicate']]);

    expect(receiver.items('accounts')).toEqual([
      { id: 'paid', balance: 10 },
      { id: 'other', balance: 1 },
    ]);
    expect(receiver.outcomes.at(-1)?.source).toBe('repair:tenfold:shop');
  });

  it('has no age, and is still a duplicate long after the dedup window', async () => {
    const { receiver, repair } = await aReceiver(add(-90));
    await receiver.send('shop', { id: 'e1', type: 'paid' });

    await receiver.advance(hours(24 * 15));
    expect(await repair()).toEqual(['e1 processed']);
    await receiver.advance(hours(24 * 400));
    expect(await repair()).toEqual(['e1 duplicate']);
  });

  it('shows the handler the original event, and derives every key from the repair', async () => {
    const runs: { event: unknown; keys: string[] }[] = [];
    const record: Handler = async (event, work) => {
      const hashed = await work.step('hashed', async (key) => key);
      const plain = await work.step('plain', async (key) => key, { key: 'event-id' });
      runs.push({ event, keys: [hashed, plain, work.objectKey('receipt.pdf')] });
    };
    const { receiver, repair } = await aReceiver(record, record);
    await receiver.send('shop', { id: 'e1', type: 'paid' }, { headers: { 'x-shop': 'one' } });
    await receiver.advance(hours(1));

    await repair();

    expect(runs[1]?.event).toEqual(runs[0]?.event);
    expect(new Set(runs.flatMap(({ keys }) => keys)).size).toBe(6);
    expect(runs.map(({ keys }) => keys[1])).toEqual(['e1', 'repair:tenfold:shop#e1']);
  });

  it('gets the entry of a batch that it corrects', async () => {
    const byAmount: Handler = (event, work) => add(-Object(event.body).wrong)(event, work);
    const { receiver, repair } = await aReceiver(byAmount, add(100), hmac({ ...SHOP, batch: '$' }));
    await receiver.send(
      'shop',
      [1, 2].map((wrong) => ({ id: `e${wrong}`, type: 'paid', wrong })),
    );
    await receiver.drain();

    await repair();

    expect(receiver.items('accounts').map(({ balance }) => balance)).toEqual([99, 98]);
  });

  it('is retried for its retryFor, parked and redriven like an event', async () => {
    let isDown = true;
    const handle: Handler = (event, work) => (isDown ? Promise.reject(new Error('down')) : add(-90)(event, work));
    const { receiver, repair } = await aReceiver({ handle, retryFor: hours(2) });
    await receiver.send('shop', { id: 'e1', type: 'paid' });

    await repair();
    expect(receiver.parked).toMatchObject([{ source: 'repair:tenfold:shop', id: 'e1', reason: 'retry-period-ended' }]);
    isDown = false;
    receiver.redrive();
    await receiver.drain();

    expect(receiver.items('accounts')).toEqual([{ id: 'e1', balance: 10 }]);
  });

  it.each([
    ['the source', { rateLimit: { perSecond: 0.1 }, on: { paid: add(100) } }],
    ["the event's rule", { on: { paid: { handle: add(100), rateLimit: { perSecond: 0.1 } } } }],
    ["the event's wildcard rule", { on: { '*': { handle: add(100), rateLimit: { perSecond: 0.1 } } } }],
    [
      "the event's rule, if the repair is a wildcard",
      { on: { paid: { handle: add(100), rateLimit: { perSecond: 0.1 } } }, repairs: { tenfold: { '*': add(-90) } } },
    ],
  ])('shares the rate limit of %s', async (_name, limited) => {
    const sources = defineSources({
      shop: { provider: hmac(SHOP), repairs: { tenfold: { paid: add(-90) } }, ...limited },
    });
    await using receiver = await testReceiver({ sources, tables: { accounts: { partitionKey: 'id' } } });
    await receiver.send('shop', { id: 'e1', type: 'paid' });
    await receiver.advance(0);

    receiver.repair('tenfold', 'shop');

    expect(await receiver.advance(9000)).toEqual([]);
    expect(await receiver.advance(3000)).toMatchObject([{ id: 'e1', outcome: 'processed' }]);
  });

  it('parks a repair that calls alsoOnce', async () => {
    const { receiver, repair } = await aReceiver(async (_event, work) => work.alsoOnce('invoice'));
    await receiver.send('shop', { id: 'e1', type: 'paid' });

    await repair();

    expect(receiver.parked[0]?.error?.message).toContain('work.alsoOnce is not available in a repair');
  });

  it.each([
    ['tenfol', 'shop'],
    ['tenfold', 'shp'],
  ])('lists the repairs for the unknown %s of %s', async (name, source) => {
    const { receiver } = await aReceiver(add(-90));

    expect(() => receiver.repair(name, source)).toThrow('The repairs are: tenfold (shop).');
  });
});
