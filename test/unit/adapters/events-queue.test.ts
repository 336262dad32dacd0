import { describe, expect, it } from 'vitest';
import { MAX_INLINE_LIST_BYTES, MAX_INLINE_MESSAGE_BYTES } from '../../../lambda/adapters/sqs/event-message.ts';
import { createDeadLetters, createEventsQueue } from '../../../lambda/adapters/sqs/events-queue.ts';
import { MAX_MESSAGE_BYTES } from '../../../lambda/contract.ts';
import { OncehookError } from '../../../lambda/core/errors.ts';
import { toEnvelope } from '../../../lambda/core/queue/envelope.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { seconds } from '../../../lambda/core/time.ts';
import { anEvent } from '../../support/events.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { createMemoryQueues } from '../../support/memory-queues.ts';

const URL = 'https://sqs.example/events';

function make() {
  const clock = createManualClock();
  const queues = createMemoryQueues(clock);
  const { bodies, stored } = createMemoryBodies();
  let puts = 0;
  const counted = {
    ...bodies,
    put: (key: string, bytes: Uint8Array) => {
      puts += 1;
      return bodies.put(key, bytes);
    },
  };
  return {
    clock,
    queues,
    stored,
    puts: () => puts,
    events: createEventsQueue(queues.client, URL, counted),
    deadLetters: createDeadLetters(queues.client, URL, counted),
    sent: () => queues.messages(URL).map(({ body }) => decodeEnvelope(body)),
  };
}

/**
 * Builds an envelope that encodes to exactly `messageBytes` with an inline body. Base64 grows in steps of four bytes,
 * so a header pads the remainder.
 */
function anEventOf(messageBytes: number) {
  const rawBody = Buffer.alloc(Math.floor((messageBytes - 2000) / 4) * 3, 1);
  const event = anEvent({ rawBody, headers: { pad: '' } });
  const short = messageBytes - Buffer.byteLength(encodeEnvelope(toEnvelope(event)));
  return toEnvelope({ ...event, headers: { pad: 'x'.repeat(short) } });
}

describe('the body of a queued event', () => {
  it.each([
    [0, 'inline'],
    [1, 'stored'],
  ])('in a message that is %d bytes over the inline limit is %s', async (over, kind) => {
    const { events, deadLetters, sent, stored } = make();
    const envelope = anEventOf(MAX_INLINE_MESSAGE_BYTES + over);
    expect(Buffer.byteLength(encodeEnvelope(envelope))).toBe(MAX_INLINE_MESSAGE_BYTES + over);

    await events.send(envelope, seconds(0));
    await deadLetters.send(envelope);

    expect(sent().map(({ body }) => body.kind)).toEqual([kind, kind]);
    expect(stored.size).toBe(over);
  });

  it('at the inline limit stays inline and still fits after retry and parking details are added', async () => {
    const { events, deadLetters, queues, puts } = make();
    const envelope = anEventOf(MAX_INLINE_MESSAGE_BYTES);
    const worst = '\u0000'.repeat(300);
    const later = { notBefore: 1_796_083_200_000 as never, postponedSince: 1_796_083_200_000 as never };

    await events.send({ ...envelope, wait: later }, seconds(1));
    await deadLetters.send({
      ...envelope,
      wait: { ...later, parked: { reason: 'retry-later-too-long', lastError: { name: worst, message: worst } } },
    });

    expect(puts()).toBe(0);
    for (const { body } of queues.messages(URL)) expect(Buffer.byteLength(body)).toBeLessThanOrEqual(MAX_MESSAGE_BYTES);
  });

  it.each([
    [0, 'inline', 0],
    [1, 'stored', 1],
  ])('of a batch that is %d bytes over the inline limit for batches is %s', async (over, kind, stores) => {
    const { events, deadLetters, sent, puts } = make();
    const rawBody = Buffer.alloc(MAX_INLINE_LIST_BYTES + over, 1);
    const envelopes = Array.from({ length: 30 }, (_, n) =>
      toEnvelope(anEvent({ eventId: `e${n}`, itemIndex: n, rawBody })),
    );

    expect(await events.sendAll(envelopes)).toEqual(envelopes.map(() => true));
    for (const envelope of envelopes) await events.send(envelope, seconds(1));
    expect(new Set(sent().map(({ body }) => body.kind))).toEqual(new Set([kind]));
    expect(puts()).toBe(stores);
    await deadLetters.send(envelopes[0] as never);
    expect(sent().at(-1)?.body).toEqual(sent()[0]?.body);
  });

  it('whose upload failed is uploaded again on the next send', async () => {
    const { queues } = make();
    const { bodies } = createMemoryBodies();
    let refusals = 1;
    const events = createEventsQueue(queues.client, URL, {
      async put(key, bytes) {
        if (refusals-- > 0) throw new OncehookError('QUEUE_UNAVAILABLE', 'put a body: SlowDown', { retryable: true });
        return bodies.put(key, bytes);
      },
    });
    const envelope = toEnvelope(anEvent({ rawBody: Buffer.alloc(800_000, 1) }));

    expect([await events.sendAll([envelope]), await events.sendAll([envelope])]).toEqual([[false], [true]]);
  });

  it('that cannot be uploaded causes no message to be sent', async () => {
    const { queues } = make();
    const refusing = createEventsQueue(queues.client, URL, {
      put: () => Promise.reject(new OncehookError('QUEUE_UNAVAILABLE', 'put a body: SlowDown', { retryable: true })),
    });
    const envelope = toEnvelope(anEvent({ rawBody: Buffer.alloc(800_000, 1) }));

    await expect(refusing.send(envelope, seconds(0))).rejects.toMatchObject({ code: 'QUEUE_UNAVAILABLE' });
    expect(await refusing.sendAll([envelope])).toEqual([false]);
    expect(queues.messages(URL)).toEqual([]);
  });
});

describe('a message in the events queue', () => {
  it("has its source as message group, so one source's backlog does not delay the others", async () => {
    const { events, queues } = make();

    await events.send(toEnvelope(anEvent({ source: 'shop' })), seconds(0));
    await events.sendAll([1, 2].map((n) => toEnvelope(anEvent({ source: 'mail', eventId: `e${n}` }))));

    expect(queues.messages(URL).map(({ groupId }) => groupId)).toEqual(['shop', 'mail', 'mail']);
  });
});

describe('the delay of a queued message', () => {
  it.each([
    [0, 0],
    [1, 1000],
    [10_500, 11_000],
    [900_000, 900_000],
    [900_001, 900_000],
  ])('of %d ms is rounded up to whole seconds and capped at 15 minutes', async (delay, visibleAfter) => {
    const { clock, events, queues } = make();

    await events.send(toEnvelope(anEvent()), delay as never);

    expect((queues.messages(URL)[0]?.visibleAt ?? 0) - clock.now()).toBe(visibleAfter);
  });
});

describe('the events of one delivery', () => {
  it.each([
    [0, 0],
    [10, 1],
    [11, 2],
    [101, 11],
  ])('are sent, if there are %d, in %d SQS batches', async (count, batches) => {
    const { events, queues } = make();
    let requests = 0;
    queues.before = () => {
      requests += 1;
    };

    const envelopes = Array.from({ length: count }, (_, n) => toEnvelope(anEvent({ eventId: `e${n}` })));

    expect(await events.sendAll(envelopes)).toEqual(envelopes.map(() => true));
    expect(requests).toBe(batches);
  });

  it('count as accepted only if the SQS response confirms them', async () => {
    const { events, queues } = make();
    queues.refuses = (body) => body.includes('"e1"');

    const envelopes = ['e0', 'e1', 'e2'].map((eventId) => toEnvelope(anEvent({ eventId })));

    expect(await events.sendAll(envelopes)).toEqual([true, false, true]);
  });
});
