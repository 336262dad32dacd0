import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { sdkError } from '../../support/protocol.ts';
import { DEAD_LETTERS, EVENTS, MAX_ATTEMPTS } from '../../support/receiver.ts';
import { boom, event, handler, inline, lastOutcome, make, putEnvelope, seen, send, waitOf } from './a-worker.ts';

describe('a queued event', () => {
  it('reaches its handler with its raw bytes, its parsed body and the allowed headers', async () => {
    const receiver = await make();
    const body = '{"id":"e1",  "type":"note","n":9123456789654321,"s":"\\u00e9é"}';

    await send(receiver, body, { 'x-shop': 'one', authorization: 'Bearer canary' });
    await receiver.work();

    expect(seen).toEqual([
      {
        body: { id: 'e1', type: 'note', n: 9_123_456_789_654_321n, s: 'éé' },
        raw: Buffer.from(body).toString('base64'),
        headers: { 'x-shop': 'one' },
      },
    ]);
  });

  it('that was compressed is inflated for the handler, and keeps its compressed raw bytes', async () => {
    const receiver = await make();
    const zipped = gzipSync(event('e1'));

    await receiver.sendSigned('queued', { body: zipped, headers: { 'content-encoding': 'gzip' } });
    await receiver.work();

    expect(seen).toMatchObject([{ body: { id: 'e1' }, raw: zipped.toString('base64') }]);
  });

  it('from a batch has its own entry as its body', async () => {
    const receiver = await make();

    await receiver.sendSigned('batch', { body: `[${event('e1')},${event('e2', { n: 2 })}]` });
    await receiver.work();
    await receiver.work();

    expect(seen.map(({ body }) => body)).toEqual([
      { id: 'e1', type: 'note' },
      { id: 'e2', type: 'note', n: 2 },
    ]);
  });
});

describe("an event's queue message", () => {
  it('is deleted when the event is processed or is a duplicate', async () => {
    const receiver = await make();
    await send(receiver);
    await send(receiver);

    expect([await receiver.work(), await receiver.work()]).toEqual(['done', 'done']);
    expect(receiver.queues.messages(EVENTS)).toEqual([]);
  });

  it('is kept after a failure with a doubling delay, and the row counts the failures', async () => {
    const receiver = await make(boom);
    await send(receiver);
    const waits: number[] = [];

    for (let n = 1; n < MAX_ATTEMPTS; n += 1) {
      expect(await receiver.work()).toBe('keep');
      waits.push(waitOf(receiver));
      receiver.clock.advance(3_600_000);
    }

    expect(waits).toEqual([15, 30]);
    expect(await receiver.stage.items('inbox')).toMatchObject([{ status: 'failed', attempts: 2, failures: 2 }]);
  });

  it('is deleted when the event is parked, and the dead letter has its body and the reason', async () => {
    const receiver = await make(boom);
    await send(receiver);

    for (let n = 1; n <= MAX_ATTEMPTS; n += 1) {
      await receiver.work();
      receiver.clock.advance(3_600_000);
    }

    expect(receiver.queues.messages(EVENTS)).toEqual([]);
    expect(receiver.parked()).toMatchObject([
      {
        eventId: 'e1',
        body: { kind: 'inline', bytes: Buffer.from(event('e1')) },
        parked: { reason: 'max-attempts', lastError: { message: 'boom' } },
      },
    ]);
    expect(await receiver.stage.items('inbox')).toMatchObject([{ status: 'parked' }]);
  });

  it('is kept if the dead-letter queue is unavailable', async () => {
    const receiver = await make(() => new Permanent('never'));
    await send(receiver);
    receiver.queues.before = (url) => {
      if (url === DEAD_LETTERS) throw sdkError('TimeoutError');
    };

    expect(await receiver.work()).toBe('keep');
    receiver.queues.before = () => {};
    receiver.clock.advance(3_600_000);
    expect(await receiver.work()).toBe('done');
    expect(receiver.parked()).toHaveLength(1);
  });

  it("is kept until another worker's lease ends, without counting as an attempt", async () => {
    const receiver = await make();
    await send(receiver);
    await send(receiver);
    const { promise: running, resolve: run } = Promise.withResolvers<void>();
    const { promise: frozen, resolve: thaw } = Promise.withResolvers<void>();
    handler.first = () => {
      run();
      return frozen;
    };
    const holder = receiver.work();
    await running;

    expect(await receiver.work()).toBe('keep');
    expect(receiver.queues.messages(EVENTS)[1]?.visibleAt).toBe(receiver.clock.now() + 121_000);
    expect(await receiver.stage.items('inbox')).toMatchObject([{ attempts: 1 }]);
    thaw();
    expect(await holder).toBe('done');
  });

  it('is kept for at least 5 s while DynamoDB is unavailable', async () => {
    const receiver = await make();
    await send(receiver);
    receiver.stage.intercept(() => ({ before: sdkError('TimeoutError') }));

    expect(await receiver.work()).toBe('keep');
    expect(lastOutcome(receiver)).toMatchObject({ kind: 'store-down' });
    expect(waitOf(receiver)).toBeGreaterThanOrEqual(5);
  });

  it('of an unknown version is kept for an hour, so that newer code can read it', async () => {
    const receiver = await make();
    receiver.queues.put(EVENTS, '{"v":99}');

    expect(await receiver.work()).toBe('keep');
    expect(waitOf(receiver)).toBe(3600);
  });

  it.each([
    ['a source that no longer exists', { source: 'gone' }, 'unknown-source'],
    ['a stored body that no longer exists', { body: { kind: 'stored', bucket: 'bodies', key: 'gone' } }, 'body-gone'],
    ['types that no longer have a handler', { types: ['renamed', 'gone'] }, 'no-handler'],
    [
      'an item index beyond the end of its batch',
      { source: 'batch', itemIndex: 1, body: inline('[{"id":"e1","type":"note"}]') },
      'malformed',
    ],
    [
      'an item index that now points to another event',
      { source: 'batch', itemIndex: 0, body: inline('[{"id":"e2","type":"other"}]') },
      'malformed',
    ],
    ['a body that is not JSON', { body: { kind: 'inline', bytes: Buffer.from('{') } }, 'malformed'],
  ] as const)('with %s is parked', async (_case, changes, reason) => {
    const receiver = await make();
    putEnvelope(receiver, changes);

    expect(await receiver.work()).toBe('done');
    expect(lastOutcome(receiver)).toEqual({ kind: 'parked', reason, attempt: 0 });
    expect(receiver.parked()).toMatchObject([{ parked: { reason } }]);
    expect(receiver.stage.calls.filter(({ name }) => name !== 'GetItemCommand')).toEqual([]);
  });
});

describe("RetryLater in a queued event's handler", () => {
  it('queues a new message for the requested time, and deletes the old one', async () => {
    let ready = false;
    const receiver = await make(() => (ready ? undefined : new RetryLater(3600, 'no order yet')));
    const begun = receiver.clock.now();
    await send(receiver);

    expect(await receiver.work()).toBe('done');
    expect(receiver.queued()).toMatchObject([{ wait: { notBefore: begun + 3_600_000, postponedSince: begun } }]);

    // SQS can delay a message by at most 15 minutes. It then hops for the remainder, without claiming the event.
    receiver.clock.advance(900_000);
    expect(await receiver.work()).toBe('done');
    expect(waitOf(receiver)).toBe(300);
    expect(seen).toHaveLength(1);

    ready = true;
    receiver.clock.advance(2_700_000);
    expect(await receiver.work()).toBe('done');
    expect(lastOutcome(receiver)).toEqual({ kind: 'processed', attempt: 1 });
  });

  it('waits longer each time it is repeated, up to a minute', async () => {
    const receiver = await make(() => new RetryLater(1, 'no order yet'));
    await send(receiver);
    const waits: number[] = [];

    for (let n = 0; n < 10; n += 1) {
      await receiver.work();
      waits.push(waitOf(receiver));
      receiver.clock.advance(waitOf(receiver) * 1000);
    }

    expect(waits).toEqual([1, 1, 2, 4, 8, 16, 32, 60, 60, 60]);
  });

  it('parks the event after a day, and a redrive starts afresh', async () => {
    let ready = false;
    const receiver = await make(() => (ready ? undefined : new RetryLater(43_000, 'no order yet')));
    await send(receiver);

    for (let n = 0; n < 20 && receiver.parked().length === 0; n += 1) {
      await receiver.work();
      receiver.clock.advance(10_800_000);
    }

    expect(receiver.parked()).toMatchObject([
      { wait: { notBefore: undefined, postponedSince: undefined, parked: { reason: 'retry-later-too-long' } } },
    ]);
    ready = true;
    receiver.redrive();
    expect(await receiver.work()).toBe('done');
    expect(lastOutcome(receiver)).toMatchObject({ kind: 'processed' });
  });
});
