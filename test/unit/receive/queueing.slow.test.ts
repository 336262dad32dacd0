import { describe, expect, it } from 'vitest';
import { defineSources } from '../../../lambda/authoring/define-sources.ts';
import { days } from '../../../lambda/core/time.ts';
import { github, type Handler, hmac, Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { sdkError } from '../../support/protocol.ts';
import { createReceiver, DEAD_LETTERS, EVENTS, MAX_ATTEMPTS } from '../../support/receiver.ts';

let failuresLeft = 0;
/** Runs at the start of the handler. Tests replace it to block the handler or to advance the clock. */
let first = async (): Promise<void> => {};
const note: Handler<never> = async (event, work) => {
  await first();
  if (failuresLeft > 0) {
    failuresLeft -= 1;
    throw new Error('boom');
  }
  work.emit('noted', { id: event.id });
};
const never: Handler<never> = async () => {
  throw new Permanent('no such customer');
};
const later: Handler<never> = async () => {
  throw new RetryLater(60, 'no order yet');
};

const plain = { header: 'x-signature', id: '$.id', type: '$.type', redelivers: true } as const;
const on = { note, never, later };
const timed = { ...plain, eventTime: { from: '$.at', unit: 's' } } as const;
const sources = defineSources({
  own: { provider: hmac(plain), on },
  asking: { provider: hmac(plain), on, onFailure: 'ask-provider' },
  queued: { provider: hmac(plain), on, process: 'queued' },
  batch: { provider: hmac({ ...plain, batch: '$' }), on },
  inline: { provider: hmac({ ...plain, batch: '$' }), on, process: 'inline' },
  timed: { provider: hmac(timed), on },
  dropping: { provider: hmac(timed), on, olderThanWindow: 'drop' },
  applying: { provider: hmac(timed), on, olderThanWindow: 'process' },
  github: { provider: github(), on: { push: note } },
  keeping: { provider: hmac(plain), on, onFailure: 'ask-provider', unhandled: 'park' },
  'keeping-batch': { provider: hmac({ ...plain, batch: '$' }), on, unhandled: 'park' },
  'keeping-inline': { provider: hmac({ ...plain, batch: '$' }), on, process: 'inline', unhandled: 'park' },
});
const secrets = Object.fromEntries([...sources.keys()].map((name) => [name, ['test-secret-1']]));

const make = (failures = 0, maxBodyBytes?: number) => {
  failuresLeft = failures;
  first = async () => {};
  return createReceiver(sources, secrets, maxBodyBytes);
};
const event = (id: string, more: object = {}): string => JSON.stringify({ id, type: 'note', ...more });
const statusAndOutcome = (response: { readonly statusCode: number; readonly body: string }) => [
  response.statusCode,
  (JSON.parse(response.body) as { readonly outcome: string }).outcome,
];
const down = sdkError('TimeoutError');
type TestReceiver = Awaited<ReturnType<typeof make>>;
const breakQueue = (receiver: TestReceiver, broken: string): void => {
  receiver.queues.before = (url) => {
    if (url === broken) throw down;
  };
};

describe('a delivery whose handler fails', () => {
  it('is acknowledged once its event is in the events queue with the original body', async () => {
    const receiver = await make(1);
    const body = event('e1');

    expect(statusAndOutcome(await receiver.sendSigned('own', { body }))).toEqual([200, 'queued']);
    expect(receiver.queued()).toMatchObject([
      { source: 'own', eventId: 'e1', types: ['note'], body: { kind: 'inline', bytes: Buffer.from(body) } },
    ]);
    expect(await receiver.stage.items('inbox')).toMatchObject([{ status: 'failed', attempts: 1, failures: 1 }]);
  });

  it('gets a 500 if the event cannot be queued', async () => {
    const receiver = await make(1);
    breakQueue(receiver, EVENTS);

    expect(statusAndOutcome(await receiver.sendSigned('own', { body: event('e1') }))).toEqual([500, 'failed']);
  });

  it("gets a 500 under onFailure: 'ask-provider', and nothing is queued", async () => {
    const receiver = await make(1);

    expect(statusAndOutcome(await receiver.sendSigned('asking', { body: event('e1') }))).toEqual([500, 'failed']);
    expect(receiver.queued()).toEqual([]);
    expect(statusAndOutcome(await receiver.sendSigned('asking', { body: event('e1') }))).toEqual([200, 'processed']);
  });

  it.each(['own', 'asking'])('is parked and acknowledged at the last attempt, at source %s', async (source) => {
    const receiver = await make(MAX_ATTEMPTS);
    const responses = [];

    for (let n = 0; n < MAX_ATTEMPTS; n += 1) {
      responses.push(statusAndOutcome(await receiver.sendSigned(source, { body: event('e1') })));
    }

    const before = source === 'own' ? [200, 'queued'] : [500, 'failed'];
    expect(responses).toEqual([before, before, [200, 'parked']]);
    expect(receiver.parked()).toMatchObject([
      { eventId: 'e1', parked: { reason: 'max-attempts', lastError: { name: 'Error', message: 'boom' } } },
    ]);
  });

  it('with Permanent is parked and acknowledged at once, so 15 in a row do not make the provider disable the endpoint', async () => {
    const receiver = await make();
    const responses = [];

    for (let n = 0; n < 15; n += 1) {
      responses.push(statusAndOutcome(await receiver.sendSigned('own', { body: event(`e${n}`, { type: 'never' }) })));
    }

    expect(responses).toEqual(Array.from({ length: 15 }, () => [200, 'parked']));
    expect(receiver.parked()).toHaveLength(15);
  });

  it('with Permanent gets a 500 if the dead-letter queue is unavailable', async () => {
    const receiver = await make();
    breakQueue(receiver, DEAD_LETTERS);

    expect(statusAndOutcome(await receiver.sendSigned('own', { body: event('e1', { type: 'never' }) }))).toEqual([
      500,
      'failed',
    ]);
    expect(await receiver.stage.items('inbox')).toMatchObject([{ status: 'failed' }]);
  });

  it("with RetryLater is queued with a delay, or gets a 503 with Retry-After under onFailure: 'ask-provider'", async () => {
    const receiver = await make();

    const own = await receiver.sendSigned('own', { body: event('e1', { type: 'later' }) });
    const asking = await receiver.sendSigned('asking', { body: event('e1', { type: 'later' }) });

    expect([statusAndOutcome(own), statusAndOutcome(asking)]).toEqual([
      [200, 'queued'],
      [503, 'retry-later'],
    ]);
    expect(asking.headers['retry-after']).toBe('60');
    expect(receiver.queued()).toMatchObject([{ wait: { notBefore: receiver.clock.now() + 60_000 } }]);
  });
});

describe('a delivery whose attempt ends without a result', () => {
  it('is queued if another worker has taken over its claim', async () => {
    const receiver = await make();
    first = async () => {
      const [row] = await receiver.stage.items('inbox');
      await receiver.stage.put('inbox', { ...row, claimToken: 'other' });
    };

    await receiver.sendSigned('own', { body: event('e1') });

    expect(receiver.outcomes).toMatchObject([{ kind: 'queued', because: 'claim-lost' }]);
    expect(receiver.queued()).toMatchObject([{ eventId: 'e1' }]);
  });

  it.each([
    ['own', 200, 1],
    ['asking', 500, 0],
  ])('after an unexpected error at the source "%s" gets %i, with %i queued', async (source, status, count) => {
    const receiver = await make();
    Object.assign(receiver.chance, {
      token: () => {
        throw new TypeError('unexpected');
      },
    });

    const { statusCode } = await receiver.sendSigned(source, { body: event('e1') });

    expect([statusCode, receiver.queued().length]).toEqual([status, count]);
  });
});

describe('a duplicate of an event that is in progress', () => {
  /** Starts a first delivery and blocks it in its handler until `thaw` is called. */
  async function whileOneRuns(source: string) {
    const receiver = await make();
    const { promise: running, resolve: run } = Promise.withResolvers<void>();
    const { promise: frozen, resolve: thaw } = Promise.withResolvers<void>();
    first = () => {
      run();
      return frozen;
    };
    const response = receiver.sendSigned(source, { body: event('e1') });
    await running;
    first = async () => {};
    return { receiver, response, thaw };
  }

  it.each(['own', 'asking'])(
    "is acknowledged and queued until the first attempt's lease has expired (source: %s)",
    async (source) => {
      const { receiver, response, thaw } = await whileOneRuns(source);

      const duplicate = await receiver.sendSigned(source, { body: event('e1') });

      expect(statusAndOutcome(duplicate)).toEqual([200, 'queued']);
      expect(receiver.queues.messages(EVENTS)).toMatchObject([{ visibleAt: receiver.clock.now() + 11_000 }]);
      thaw();
      await response;
      receiver.clock.advance(11_000);
      expect(await receiver.work()).toBe('done');
      expect(receiver.outcomes.map(({ kind }) => kind)).toEqual(['queued', 'processed', 'duplicate']);
      expect(await receiver.stage.items('outbox')).toHaveLength(1);
    },
  );

  it('gets a 503 with Retry-After only if it cannot be queued', async () => {
    const { receiver, response, thaw } = await whileOneRuns('own');
    breakQueue(receiver, EVENTS);

    const duplicate = await receiver.sendSigned('own', { body: event('e1') });

    expect([...statusAndOutcome(duplicate), duplicate.headers['retry-after']]).toEqual([503, 'in-progress', '11']);
    thaw();
    await response;
  });

  it('applies the event if the first attempt crashed', async () => {
    const { receiver } = await whileOneRuns('own');
    await receiver.sendSigned('own', { body: event('e1') });

    receiver.clock.advance(11_000);

    expect(await receiver.work()).toBe('done');
    expect(receiver.outcomes.at(-1)).toEqual({ kind: 'processed', attempt: 2 });
  });
});

describe("a source with process: 'queued'", () => {
  it('makes no DynamoDB call before it responds', async () => {
    const receiver = await make();

    expect(statusAndOutcome(await receiver.sendSigned('queued', { body: event('e1') }))).toEqual([200, 'queued']);
    expect(receiver.stage.calls).toEqual([]);
    expect(await receiver.work()).toBe('done');
    expect(await receiver.stage.items('outbox')).toHaveLength(1);
  });

  it('queues every delivery, and the worker detects the duplicates', async () => {
    const receiver = await make();

    await receiver.sendSigned('queued', { body: event('e1') });
    await receiver.sendSigned('queued', { body: event('e1') });
    await receiver.work();
    await receiver.work();

    expect(receiver.outcomes.map(({ kind }) => kind)).toEqual(['queued', 'queued', 'processed', 'duplicate']);
  });

  it('responds 503 with Retry-After while the queue is unavailable', async () => {
    const receiver = await make();
    breakQueue(receiver, EVENTS);

    const response = await receiver.sendSigned('queued', { body: event('e1') });

    expect([...statusAndOutcome(response), response.headers['retry-after']]).toEqual([503, 'store-unavailable', '5']);
  });

  it('does not queue an event without a handler', async () => {
    const receiver = await make();

    expect(statusAndOutcome(await receiver.sendSigned('queued', { body: event('e1', { type: 'other' }) }))).toEqual([
      200,
      'ignored',
    ]);
    expect(receiver.queued()).toEqual([]);
  });

  it('queues one message per event of a batch, and responds once SQS has accepted all of them', async () => {
    const receiver = await make(0, 100_000);
    const ids = Array.from({ length: 25 }, (_, n) => `e${n}`);

    const response = await receiver.sendSigned('batch', { body: `[${ids.map((id) => event(id)).join(',')}]` });

    expect(statusAndOutcome(response)).toEqual([200, 'queued']);
    expect(receiver.queued().map(({ eventId, itemIndex }) => [eventId, itemIndex])).toEqual(
      ids.map((id, n) => [id, n]),
    );
    for (const _ of ids) expect(await receiver.work()).toBe('done');
    expect((await receiver.stage.items('inbox')).map(({ eventId }) => eventId).toSorted()).toEqual(ids.toSorted());
  });

  it.each([
    [100, 100],
    [101, 1],
  ])('queues a batch of %d events as %d message(s)', async (count, messages) => {
    const receiver = await make(0, 100_000);
    const ids = Array.from({ length: count }, (_, n) => `e${n}`);

    const response = await receiver.sendSigned('batch', { body: `[${ids.map((id) => event(id)).join(',')}]` });

    expect(statusAndOutcome(response)).toEqual([200, 'queued']);
    expect(receiver.queued()).toHaveLength(messages);
    expect(receiver.ended.reduce((sum, { count: stands = 0 }) => sum + stands, 0)).toBe(count);
    await receiver.workAll();
    expect((await receiver.stage.items('inbox')).map(({ eventId }) => eventId).toSorted()).toEqual(ids.toSorted());
  });

  it('keeps the message of a large batch until each of its events has been queued separately', async () => {
    const receiver = await make(0, 100_000);
    const ids = Array.from({ length: 101 }, (_, n) => `e${n}`);
    await receiver.sendSigned('batch', {
      body: `[${ids.map((id) => event(id)).join(',')},${event('x', { type: 'other' })}]`,
    });
    receiver.queues.refuses = (message) => message.includes('"eventId":"e100"');

    expect(await receiver.work()).toBe('keep');
    receiver.queues.refuses = () => false;
    receiver.clock.advance(3_600_000);
    await receiver.workAll();

    expect(await receiver.stage.items('outbox')).toHaveLength(101);
    expect(receiver.finalOutcomes().filter(({ kind }) => kind === 'ignored')).toEqual([
      { eventId: 'x', kind: 'ignored' },
    ]);
  });

  it('responds 503 if SQS rejects one event of a batch, and applies each event once after the redelivery', async () => {
    const receiver = await make();
    const body = `[${['e1', 'e2', 'e3'].map((id) => event(id)).join(',')}]`;
    receiver.queues.refuses = (message) => message.includes('"eventId":"e2"');

    const first = await receiver.sendSigned('batch', { body });
    receiver.queues.refuses = () => false;
    const second = await receiver.sendSigned('batch', { body });

    expect([first.statusCode, second.statusCode]).toEqual([503, 200]);
    expect((JSON.parse(first.body) as { readonly events: unknown }).events).toMatchObject([
      { outcome: 'queued' },
      { outcome: 'store-unavailable' },
      { outcome: 'queued' },
    ]);
    while ((await receiver.work()) !== 'nothing');
    expect(await receiver.stage.items('outbox')).toHaveLength(3);
  });

  it('is the default for GitHub, which never redelivers, so the worker retries failures', async () => {
    const receiver = await make(2);
    const headers = { 'x-github-event': 'push', 'x-github-delivery': 'd-1' };

    const response = await receiver.sendSigned('github', { body: '{"ref":"x"}', headers });
    const results = [await receiver.work()];
    receiver.clock.advance(3_600_000);
    results.push(await receiver.work());
    receiver.clock.advance(3_600_000);
    results.push(await receiver.work());

    expect(statusAndOutcome(response)).toEqual([200, 'queued']);
    expect(results).toEqual(['keep', 'keep', 'done']);
    expect(await receiver.stage.items('outbox')).toHaveLength(1);
  });
});

describe('a batch that is processed inline', () => {
  it('queues the events that remain when time runs out in SQS batches, and applies each once', async () => {
    const receiver = await make(0, 100_000);
    const ids = Array.from({ length: 30 }, (_, n) => `e${n}`);
    // Each event takes 1 s of the 10 s available. No event starts with less than 2 s left.
    first = async () => receiver.clock.advance(1000);
    let requests = 0;
    receiver.queues.before = () => {
      requests += 1;
    };

    const response = await receiver.sendSigned('inline', { body: `[${ids.map((id) => event(id)).join(',')}]` });

    expect(statusAndOutcome(response)).toEqual([200, 'processed']);
    expect(receiver.queued().map(({ eventId }) => eventId)).toEqual(ids.slice(9));
    expect(requests).toBe(3);
    first = async () => {};
    await receiver.workAll();
    expect(await receiver.stage.items('outbox')).toHaveLength(30);
  });
});

describe.each(['inline', 'queued'] as const)('an %s event whose type a key nearly matches', (process) => {
  it.each([
    ['the key is corrected', { notes: note }, 1],
    ['the type gets an empty handler', { note, notes: async () => {} }, 0],
  ])('is parked with the name of the key, and a redrive finishes it once %s', async (_, fixed, messages) => {
    const define = (on: Record<string, typeof note>) => defineSources({ shop: { provider: hmac(plain), on, process } });
    const deployed = new Map(define({ note }));
    const receiver = await createReceiver(deployed, { shop: ['test-secret-1'] });

    await receiver.sendSigned('shop', { body: event('e1', { type: 'notes' }) });
    await receiver.workAll();

    const lastError = { name: 'MisspelledKey', message: expect.stringMatching(/key "note" .* type "notes"/) };
    expect(receiver.parked()).toMatchObject([{ eventId: 'e1', parked: { reason: 'no-handler', lastError } }]);

    for (const [name, source] of define(fixed)) deployed.set(name, source);
    receiver.redrive();
    await receiver.workAll();

    expect(receiver.outcomes.at(-1)).toEqual({ kind: 'processed', attempt: 1 });
    expect(await receiver.stage.items('outbox')).toHaveLength(messages);
  });
});

describe("an event without a handler under unhandled: 'park'", () => {
  const other = (id: string): string => event(id, { type: 'other' });

  it('is acknowledged, kept in the dead-letter queue, and applied by a redrive once there is a handler', async () => {
    const deployed = new Map(sources);
    const receiver = await createReceiver(deployed, secrets);

    expect(statusAndOutcome(await receiver.sendSigned('keeping', { body: other('e1') }))).toEqual([200, 'queued']);
    expect(await receiver.work()).toBe('done');
    expect(receiver.parked()).toMatchObject([{ eventId: 'e1', types: ['other'], parked: { reason: 'no-handler' } }]);

    for (const source of defineSources({ keeping: { provider: hmac(plain), on: { other: note } } }).values()) {
      deployed.set(source.name, source);
    }
    receiver.redrive();
    expect(await receiver.work()).toBe('done');
    expect(receiver.outcomes.at(-1)).toEqual({ kind: 'processed', attempt: 1 });
  });

  it('gets a 503 if it cannot be queued', async () => {
    const receiver = await make();
    breakQueue(receiver, EVENTS);

    const response = await receiver.sendSigned('keeping', { body: other('e1') });

    expect(statusAndOutcome(response)).toEqual([503, 'store-unavailable']);
  });

  it.each([
    ['keeping-batch', ['queued', 'queued', 'queued']],
    ['keeping-inline', ['processed', 'queued', 'processed']],
  ])('does not affect the other events of its batch at source %s', async (source, outcomes) => {
    const receiver = await make();

    const response = await receiver.sendSigned(source, { body: `[${event('e1')},${other('e2')},${event('e3')}]` });

    const { events } = JSON.parse(response.body) as { readonly events: readonly { readonly outcome: string }[] };
    expect([response.statusCode, events.map(({ outcome }) => outcome)]).toEqual([200, outcomes]);
    while ((await receiver.work()) !== 'nothing');
    expect(receiver.parked().map(({ eventId }) => eventId)).toEqual(['e2']);
    expect(await receiver.stage.items('outbox')).toHaveLength(2);
  });

  it('is queued in SQS batches with the other unhandled events of its delivery', async () => {
    const receiver = await make(0, 100_000);
    const ids = Array.from({ length: 25 }, (_, n) => `e${n}`);
    let requests = 0;
    receiver.queues.before = () => {
      requests += 1;
    };

    await receiver.sendSigned('keeping-inline', { body: `[${ids.map(other).join(',')}]` });

    expect([receiver.queued().length, requests]).toEqual([25, 3]);
  });
});

it('queues a large inline batch as a single message when time runs out, and applies each event once', async () => {
  const receiver = await make(0, 100_000);
  const ids = Array.from({ length: 200 }, (_, n) => `e${n}`);
  first = async () => receiver.clock.advance(1000);

  const response = await receiver.sendSigned('inline', { body: `[${ids.map((id) => event(id)).join(',')}]` });

  expect(statusAndOutcome(response)).toEqual([200, 'processed']);
  expect(receiver.queued()).toMatchObject([{ itemIndex: 'all' }]);
  first = async () => {};
  await receiver.workAll();
  expect(await receiver.stage.items('outbox')).toHaveLength(200);
});

describe('an event that may be older than the deduplication window', () => {
  const old = (receiver: TestReceiver): string =>
    event('e1', { at: Math.floor((receiver.clock.now() - days(14)) / 1000) });

  it.each([
    ['timed', 'expired', 1, 0],
    ['dropping', 'expired', 0, 0],
    ['applying', 'processed', 0, 1],
  ])(
    "is handled according to the source's olderThanWindow option (source: %s, outcome: %s)",
    async (source, outcome, deadLetters, messages) => {
      const receiver = await make();

      const response = await receiver.sendSigned(source, { body: old(receiver) });

      expect(statusAndOutcome(response)).toEqual([200, outcome]);
      expect(receiver.parked()).toHaveLength(deadLetters);
      expect(await receiver.stage.items('outbox')).toHaveLength(messages);
      expect(await receiver.stage.items('inbox')).toHaveLength(messages);
    },
  );

  it('gets a 503 if it cannot be parked', async () => {
    const receiver = await make();
    breakQueue(receiver, DEAD_LETTERS);

    expect(statusAndOutcome(await receiver.sendSigned('timed', { body: old(receiver) }))).toEqual([
      503,
      'store-unavailable',
    ]);
  });
});

it('queues a batch with an unusable entry as one message, so that its other events are not queued twice', async () => {
  const receiver = await make();

  await receiver.sendSigned('batch', { body: `[${event('e1')},null]` });

  expect(receiver.queued()).toMatchObject([{ itemIndex: 'all' }]);
});
