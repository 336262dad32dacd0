import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  defineSources,
  type Handler,
  hours,
  onceConsumer,
  publish,
  stripe,
  twitch,
} from '../../../../lambda/oncehook.ts';
import { testReceiver, testSchedules } from '../../../../packages/local/testing.ts';
import { aPublisher, TARGETS } from '../../../support/flows/a-publisher.ts';

const ALL = Object.keys(TARGETS);
const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');

describe('an event', () => {
  it('reaches each target once under one key, however often it is delivered', async () => {
    const { receiver, send } = await aPublisher(publish([...ALL, 'orders']));

    const outcomes = [(await send()).outcome, (await send()).outcome];

    const key = receiver.published[0]?.key;
    const copy = { key, source: 'shop', type: 'invoice.paid', body: '{"id":"evt_1","type":"invoice.paid"}' };
    expect(outcomes).toEqual(['processed', 'duplicate']);
    expect(key).toMatch(/^[0-9a-f]{64}$/);
    expect(receiver.published.toSorted((a, b) => a.target.localeCompare(b.target))).toEqual(
      ALL.toSorted().map((target) => ({ target, ...copy })),
    );
  });

  it.each(ALL)('is retried only for the target %s, which failed', async (failing) => {
    const { receiver, send, targets } = await aPublisher(publish(ALL));
    receiver.failTarget(failing, 7);

    const { outcome, error } = await send();
    const first = targets();
    await receiver.drain();

    expect([outcome, error?.name]).toEqual(['queued', 'PublishFailed']);
    expect(error?.message).toContain(`target ${failing}: InternalFailure`);
    expect(first).toEqual(ALL.filter((target) => target !== failing).toSorted());
    expect(targets()).toEqual(ALL.toSorted());
    expect(new Set(receiver.published.map(({ key }) => key)).size).toBe(1);
  });

  it('is parked after 20 hours, and a redrive sends only the missing copy', async () => {
    const { receiver, send, targets } = await aPublisher(publish(['orders', 'audit']));
    const start = receiver.now.getTime();
    receiver.failTarget('orders');

    await send();
    await receiver.drain();
    const [parked, waited] = [receiver.parked, receiver.now.getTime() - start];
    receiver.failTarget('orders', 0);
    receiver.redrive();
    await receiver.drain();

    expect(parked).toMatchObject([{ reason: 'retry-period-ended' }]);
    expect(waited / hours(1)).toBeCloseTo(20, 1);
    expect(targets()).toEqual(['audit', 'orders']);
    expect(receiver.published[0]?.key).toBe(receiver.published[1]?.key);
  });

  it('that one target refuses is parked only after the others have it', async () => {
    const { receiver, send, targets } = await aPublisher(publish(['orders', 'audit']));
    receiver.failTarget('audit', 2);

    const { outcome } = await send('evt_1', { type: 'x'.repeat(129) });
    await receiver.drain();

    expect(outcome).toBe('queued');
    expect(targets()).toEqual(['audit']);
    expect(receiver.parked).toMatchObject([
      { reason: 'permanent', error: { message: expect.stringMatching(/^target orders/) } },
    ]);
  });

  it('that is too large for every target is parked at once', async () => {
    const { send, targets } = await aPublisher(publish(ALL));

    expect(await send('evt_1', { text: 'x'.repeat(1024 * 1024) })).toMatchObject({
      outcome: 'parked',
      reason: 'permanent',
    });
    expect(targets()).toEqual([]);
  });

  it('runs inside the around hook, which sees a failure', async () => {
    const seen: string[] = [];
    const around = (_event: unknown, next: () => Promise<unknown>) =>
      next().then(
        () => seen.push('ok'),
        ({ name }) => seen.push(name),
      );
    const { receiver, send } = await aPublisher(publish('orders'), { hooks: { around } });
    receiver.failTarget('orders', 1);

    await send();
    await receiver.drain();

    expect(seen).toEqual(['PublishFailed', 'ok']);
  });

  it('with rateLimit is published at that rate', async () => {
    const { receiver, send } = await aPublisher({ handle: publish('audit'), rateLimit: { perSecond: 1 } });

    for (let n = 0; n < 30; n += 1) await send(`evt_${n}`);
    await receiver.advance(5000);
    const early = receiver.published.length;
    await receiver.drain();

    expect([early > 0 && early < 15, receiver.published.length]).toEqual([true, 30]);
  });
});

it('a wildcard does not publish a control message', async () => {
  const { receiver } = await aPublisher(publish('orders'), { provider: twitch() });
  const headers = { 'twitch-eventsub-message-type': 'revocation' };

  const sent = await receiver.send('shop', { subscription: { type: 'channel.follow' } }, { headers });

  expect(sent.events).toMatchObject([{ type: 'revocation', outcome: 'ignored' }]);
});

describe('the FIFO group', () => {
  it.each([
    ['cus_1', 'cus_1'],
    [42, '42'],
    ['x'.repeat(128), 'x'.repeat(128)],
    ['x'.repeat(129), sha256('x'.repeat(129))],
    ['a b', sha256('a b')],
  ])('for %j is one that SQS accepts', async (group, expected) => {
    const { receiver, send } = await aPublisher(
      publish<{ group: string }>('ledger', { group: ({ body }) => body.group }),
    );

    await send('evt_1', { group });

    expect(receiver.published[0]?.group).toBe(expected);
  });

  it('is the key by default', async () => {
    const { receiver, send } = await aPublisher(publish('ledger'));

    await send();

    expect(receiver.published.map(({ key, group }) => key === group)).toEqual([true]);
  });

  it('parks the event if it is missing, but does not hold back other targets', async () => {
    const { send, targets } = await aPublisher(publish<{ group: string }>(ALL, { group: ({ body }) => body.group }));

    expect((await send()).error?.message).toBe(
      'target ledger: the group option must synchronously return a non-empty string',
    );
    expect(targets()).toEqual(['audit', 'orders']);
  });
});

describe('an outbox message', () => {
  const emitting: Handler = async ({ id }, work) => {
    work.emit('order.paid', { id: 820982911946154508n }, { group: 'cus_1' });
    if (id === 'broken') throw new Error('not committed');
  };

  it("has its event's source, its topic, its group and the hash of its ID", async () => {
    const { receiver, send } = await aPublisher(emitting, {
      consumer: onceConsumer({ 'order.paid': publish('ledger') }),
    });

    await send('broken');
    await send();
    await receiver.drain();

    expect(receiver.published).toEqual([
      {
        target: 'ledger',
        key: sha256('shop#evt_1#1'),
        source: 'shop',
        type: 'order.paid',
        body: '{"id":820982911946154508}',
      },
    ]);
    expect(receiver.published[0]?.group).toBe('cus_1');
  });

  it("gives the body option its event's ID, even if the outbox ID is too long for the inbox", async () => {
    const consumer = onceConsumer(publish('audit', { body: ({ source, id, type }) => [source, id, type] }));
    const { receiver, send } = await aPublisher(emitting, { consumer });
    const id = 'a#'.repeat(128);

    await send(id);
    await receiver.drain();

    expect(receiver.published).toMatchObject([
      { key: sha256(`shop#${id}#1`), body: JSON.stringify(['shop', id, 'order.paid']) },
    ]);
  });

  it.each([
    [undefined, 20],
    [hours(2), 2],
  ])('with retryFor %s is retried for %i hours, like the other topics', async (retryFor, expected) => {
    const consumer = onceConsumer({ a: publish('orders'), b: () => Promise.reject(new Error('down')) }, { retryFor });
    const { receiver, send } = await aPublisher(
      async (_event, work) => ['a', 'b'].forEach((topic) => void work.emit(topic, {})),
      { consumer },
    );
    const start = receiver.now.getTime();
    receiver.failTarget('orders');

    await send();
    await receiver.drain();

    expect(Object.fromEntries(receiver.parked.map(({ type, reason }) => [type, reason]))).toEqual({
      a: 'retry-period-ended',
      b: 'retry-period-ended',
    });
    expect((receiver.now.getTime() - start) / hours(1)).toBeCloseTo(expected, 0);
  });
});

it('with order, a FIFO queue never gets an older event after a newer one, in any schedule', async () => {
  type Change = { readonly version: number };
  const order = { resource: () => 'sub_1', sequence: ({ body }: { body: Change }) => body.version };
  const handle = publish<Change>('ledger', { group: () => 'sub_1' });
  const sources = defineSources({ shop: { provider: stripe(), on: { '*': { handle, order } } } });

  const { schedules, unchecked } = await testSchedules({
    receiver: () => testReceiver({ sources, targets: TARGETS, redirectSdk: false }),
    events: [1, 2].map((version) => ({ source: 'shop', body: { id: `evt_${version}`, type: 'changed', version } })),
    strictSteps: true,
    check({ published }) {
      const versions = published.map(({ body }) => JSON.parse(body).version);
      expect(versions).toEqual(versions.toSorted());
      expect(versions.at(-1)).toBe(2);
      expect(new Set(published.map(({ key }) => key)).size).toBe(new Set(versions).size);
    },
  });

  expect(schedules).toBeGreaterThan(10);
  expect(unchecked).toBeUndefined();
});

it('failTarget rejects an unknown target and an invalid count', async () => {
  const { receiver } = await aPublisher(publish('orders'));

  expect(() => receiver.failTarget('order')).toThrow('Unknown target "order"');
  expect(() => receiver.failTarget('orders', 0.5)).toThrow('whole number');
});
