import { describe, expect, it } from 'vitest';
import { OncehookError } from '../../../lambda/core/errors.ts';
import { Permanent, RetryLater } from '../../../lambda/core/handler/handler-errors.ts';
import { hours, plus } from '../../../lambda/core/time.ts';
import type { Enqueue, EventContext } from '../../../lambda/process/event-context.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createProtocol, credit, lostResponse, type ProcessOptions, sdkError } from '../../support/protocol.ts';

const MAX_ATTEMPTS = 3;
const make = async () => createProtocol(await createMemoryStage(), { maxAttempts: MAX_ATTEMPTS });
type TestProtocol = Awaited<ReturnType<typeof make>>;

const throwing = (error: unknown) => async () => {
  throw error;
};
const down = new OncehookError('QUEUE_UNAVAILABLE', 'send: TimeoutError', { retryable: true });
const refuse: EventContext['park'] = () => Promise.reject(down);

/** A fake events queue that records each send, with the status of the inbox row at that moment. */
function aQueue(protocol: TestProtocol) {
  const asked: { delay: number; wait: unknown; status: unknown }[] = [];
  const queue: Enqueue = async (delay, wait) => {
    const [row] = await protocol.stage.items('inbox');
    asked.push({ delay, wait, status: row?.['status'] });
  };
  return { asked, queue };
}

const rowOf = async ({ stage }: TestProtocol) => (await stage.items('inbox'))[0];

/** Simulates a worker that is killed in its handler, and advances the clock past its lease. */
async function crash(protocol: TestProtocol, options: ProcessOptions = {}): Promise<void> {
  const started = Promise.withResolvers<void>();
  protocol.process(
    anEvent(),
    () => {
      started.resolve();
      return new Promise(() => {});
    },
    options,
  );
  await started.promise;
  protocol.clock.advance(11_001);
}

describe('after a failed attempt', () => {
  it('the event is queued first, and the claim is released afterwards', async () => {
    const protocol = await make();
    const { asked, queue } = aQueue(protocol);

    const outcome = await protocol.process(anEvent(), throwing(new Error('boom')), { queue });

    expect(outcome).toEqual({
      kind: 'queued',
      because: 'failed',
      attempt: 1,
      error: { name: 'Error', message: 'boom' },
    });
    // The backoff after the first attempt is at most 30 s, and the jitter in tests is always 0.5.
    expect(asked).toEqual([{ delay: 15_000, wait: undefined, status: 'claimed' }]);
    expect(await rowOf(protocol)).toMatchObject({ status: 'failed', attempts: 1, failures: 1 });
  });

  it('the delay doubles with every attempt, up to an hour before jitter', async () => {
    const protocol = createProtocol(await createMemoryStage(), { maxAttempts: 12 });
    const { asked, queue } = aQueue(protocol);

    for (let n = 0; n < 11; n += 1) await protocol.process(anEvent(), throwing(new Error('boom')), { queue });

    expect(asked.map(({ delay }) => delay / 1000)).toEqual([15, 30, 60, 120, 240, 480, 960, 1800, 1800, 1800, 1800]);
  });

  it('the claim is released and the outcome is failed if the event cannot be queued', async () => {
    const protocol = await make();

    const outcome = await protocol.process(anEvent(), throwing(new Error('boom')), {
      queue: () => Promise.reject(down),
    });

    expect(outcome).toMatchObject({ kind: 'failed', attempt: 1 });
    expect(await rowOf(protocol)).toMatchObject({ status: 'failed', failures: 1 });
  });

  it('the outcome is still queued if the claim cannot be released', async () => {
    const protocol = await make();
    const { queue } = aQueue(protocol);
    protocol.stage.intercept(({ name }) =>
      name === 'UpdateItemCommand' ? { before: sdkError('AccessDeniedException') } : undefined,
    );

    const outcome = await protocol.process(anEvent(), throwing(new Error('boom')), { queue });

    expect(outcome).toMatchObject({ kind: 'queued', because: 'failed' });
    expect(protocol.warnings.map(({ message }) => message)).toContain(
      'the claim could not be released after a failed attempt',
    );
  });

  it('the event is dead-lettered if that was the last attempt, and only then is its row marked as parked', async () => {
    const protocol = await make();
    const seen: unknown[] = [];
    const park: EventContext['park'] = async (reason, error) => {
      seen.push({ reason, error, status: (await rowOf(protocol))?.['status'] });
    };

    for (let n = 1; n < MAX_ATTEMPTS; n += 1) {
      expect((await protocol.process(anEvent(), throwing(new Error('boom')), { park })).kind).toBe('failed');
    }
    const outcome = await protocol.process(anEvent(), throwing(new Error('boom')), { park });

    expect(outcome).toMatchObject({ kind: 'parked', reason: 'max-attempts', attempt: MAX_ATTEMPTS });
    expect(seen).toEqual([{ reason: 'max-attempts', error: { name: 'Error', message: 'boom' }, status: 'claimed' }]);
    const row = await rowOf(protocol);
    expect(row).toMatchObject({ status: 'parked', attempts: MAX_ATTEMPTS, failures: MAX_ATTEMPTS });
    expect(row?.['attention']).toMatch(/^parked#[0-7]$/);
    expect(row).not.toHaveProperty('expiresAt');
  });

  it('a Permanent error parks the event at the first attempt', async () => {
    const protocol = await make();

    const outcome = await protocol.process(anEvent(), throwing(new Permanent('no customer')));

    expect(outcome).toMatchObject({ kind: 'parked', reason: 'permanent', attempt: 1 });
    expect(protocol.parked).toMatchObject([{ reason: 'permanent', error: { message: 'no customer' } }]);
    expect(await rowOf(protocol)).toMatchObject({ status: 'parked', failures: 1 });
    // Only a message needs the reason.
    expect(await rowOf(protocol)).not.toHaveProperty('lastError.parkedAs');
  });

  it('an event that cannot be dead-lettered is released, and parked by the next attempt', async () => {
    const protocol = await make();

    const first = await protocol.process(anEvent(), throwing(new Permanent('never')), { park: refuse });
    expect(first).toMatchObject({ kind: 'failed' });
    expect(await rowOf(protocol)).toMatchObject({ status: 'failed', failures: 1 });

    const second = await protocol.process(anEvent(), throwing(new Permanent('never')));
    expect(second).toMatchObject({ kind: 'parked' });
  });

  it('a parked event that is redelivered starts again at attempt 1', async () => {
    const protocol = await make();
    await protocol.process(anEvent(), throwing(new Permanent('a bug')));

    const outcome = await protocol.process(anEvent(), credit());

    expect(outcome).toEqual({ kind: 'processed', attempt: 1 });
    expect(await rowOf(protocol)).toMatchObject({ status: 'processed', attempts: 1, failures: 0 });
    expect(await rowOf(protocol)).not.toHaveProperty('attention');
  });
});

it("an event's LockBusy quotes no earlier error, because its own failures do not keep its key", async () => {
  const protocol = await make();
  const rule = { serialize: () => 'a', handle: throwing(new Error('boom')) };
  await protocol.process(anEvent(), rule);
  const lock = { resource: 'lock:#a', lockToken: 'other', leaseUntilMs: plus(T0, hours(1)), epoch: 1 };
  await protocol.stage.put('sequences', lock);

  const outcome = await protocol.process(anEvent(), rule);

  expect(outcome).toMatchObject({ error: { message: 'an earlier attempt still holds the serialize key' } });
});

describe('RetryLater', () => {
  it('does not count as an attempt, and queues the event with a notBefore time', async () => {
    const protocol = await make();
    const { asked, queue } = aQueue(protocol);

    const outcome = await protocol.process(anEvent(), throwing(new RetryLater(60, 'no order yet')), { queue });

    expect(outcome).toMatchObject({ kind: 'queued', because: 'retry-later', attempt: 1 });
    expect(asked).toEqual([
      { delay: 60_000, wait: { notBefore: plus(T0, 60_000), postponedSince: T0 }, status: 'claimed' },
    ]);
    expect(await rowOf(protocol)).toMatchObject({ status: 'failed', attempts: 0, failures: 0 });
  });

  it('never reaches maxAttempts', async () => {
    const protocol = await make();
    const { queue } = aQueue(protocol);

    for (let n = 0; n < 3 * MAX_ATTEMPTS; n += 1) {
      const outcome = await protocol.process(anEvent(), throwing(new RetryLater(1, 'not yet')), { queue });
      expect(outcome).toMatchObject({ kind: 'queued', attempt: 1 });
    }
    expect(await protocol.process(anEvent(), credit())).toEqual({ kind: 'processed', attempt: 1 });
  });

  it.each([
    [0, 'queued'],
    [1000, 'parked'],
  ])('whose wait would end %d ms after the 24-hour limit leaves the event %s', async (beyond, kind) => {
    const protocol = await make();
    const { queue } = aQueue(protocol);
    const postponedSince = plus(T0, -(hours(24) - 60_000) - beyond);

    const outcome = await protocol.process(anEvent(), throwing(new RetryLater(60, 'not yet')), {
      queue,
      postponedSince,
    });

    expect(outcome.kind).toBe(kind);
    expect(protocol.parked.map(({ reason }) => reason)).toEqual(kind === 'parked' ? ['retry-later-too-long'] : []);
  });
});

describe('an attempt that crashes', () => {
  it('counts toward maxAttempts, after which the event is parked without running the handler again', async () => {
    const protocol = await make();
    let begun = 0;
    for (let n = 0; n < MAX_ATTEMPTS; n += 1) await crash(protocol);

    const outcome = await protocol.process(anEvent(), async () => {
      begun += 1;
    });

    expect(begun).toBe(0);
    expect(outcome).toMatchObject({ kind: 'parked', reason: 'crashes', attempt: MAX_ATTEMPTS + 1 });
    expect(protocol.parked).toMatchObject([{ error: { name: 'Crashed', message: expect.stringContaining('3 of 3') } }]);
    expect(await rowOf(protocol)).toMatchObject({ status: 'parked', failures: 0 });
  });

  it('is indistinguishable from a claim whose response was lost, and the dead letter says so', async () => {
    const protocol = await make();
    for (let n = 0; n < MAX_ATTEMPTS; n += 1) {
      let isFirst = true;
      protocol.stage.intercept(({ input }) => {
        // After the first round the row exists, so the put fails its condition. Only the takeover loses its response.
        if (n > 0 && 'Item' in input) return undefined;
        const fault = isFirst ? { after: lostResponse() } : { before: lostResponse() };
        isFirst = false;
        return fault;
      });
      expect(await protocol.process(anEvent(), credit())).toMatchObject({ kind: 'store-down' });
      protocol.clock.advance(11_000);
    }
    protocol.stage.intercept(undefined);

    await protocol.process(anEvent(), credit());

    expect(protocol.parked).toMatchObject([
      { reason: 'crashes', error: { message: expect.stringMatching(/3 of 3 .* got no response/) } },
    ]);
  });

  it('is not reported as the park reason if every attempt threw an error and the first parking failed', async () => {
    const protocol = await make();
    for (let n = 0; n < MAX_ATTEMPTS; n += 1) {
      await protocol.process(anEvent(), throwing(new Error('boom')), { park: refuse });
    }

    const outcome = await protocol.process(anEvent(), credit());

    expect(outcome).toMatchObject({ kind: 'parked', reason: 'max-attempts' });
    expect(await rowOf(protocol)).toMatchObject({ failures: MAX_ATTEMPTS });
  });

  it('counts toward maxAttempts together with attempts that threw', async () => {
    const protocol = await make();
    await protocol.process(anEvent(), throwing(new Error('boom')));
    await crash(protocol);

    const outcome = await protocol.process(anEvent(), throwing(new Error('boom')));

    expect(outcome).toMatchObject({ kind: 'parked', reason: 'max-attempts' });
    expect(await rowOf(protocol)).toMatchObject({ attempts: 3, failures: 2 });
  });

  it('makes the next attempt first queue a backup message for the event, delayed by the length of the lease', async () => {
    const protocol = await make();
    const { asked, queue } = aQueue(protocol);
    await crash(protocol);
    const order: string[] = [];

    await protocol.process(
      anEvent(),
      async (event, work) => {
        order.push('begun');
        return credit()(event, work);
      },
      {
        queue: async (delay, wait) => {
          order.push('queued');
          await queue(delay, wait);
        },
      },
    );

    expect(order).toEqual(['queued', 'begun']);
    expect(asked).toMatchObject([{ delay: 11_000, status: 'claimed' }]);
  });

  it('does not cause the event to be queued if no attempt is left, because that message would restart the attempts', async () => {
    const protocol = await make();
    const { asked, queue } = aQueue(protocol);
    for (let n = 0; n < MAX_ATTEMPTS; n += 1) await crash(protocol);

    const outcome = await protocol.process(anEvent(), credit(), { queue });

    expect(outcome).toMatchObject({ kind: 'parked', reason: 'crashes' });
    expect(asked).toEqual([]);
  });

  it.each([
    ['crashes', 0],
    ['max-attempts', 1],
  ])(
    'and parks the event as %j allows only one more attempt for a message that was queued at the time of parking',
    async (reason, throws) => {
      const protocol = await make();
      for (let n = 0; n < MAX_ATTEMPTS - throws; n += 1) await crash(protocol);
      await protocol.process(anEvent(), throwing(new Error('boom')));
      expect(protocol.parked).toMatchObject([{ reason }]);
      const message = { sentAt: protocol.clock.now(), isRedrive: false };
      let begun = 0;
      const again = (): Promise<unknown> =>
        protocol.process(
          anEvent(),
          async () => {
            begun += 1;
            throw new Error('boom');
          },
          { message },
        );

      protocol.clock.advance(10_001);
      await again();
      await again();

      expect(begun).toBe(1);
      expect(protocol.parked).toHaveLength(2);
    },
  );

  it('is not taken over if the event cannot be queued first', async () => {
    const protocol = await make();
    await crash(protocol);
    const before = await rowOf(protocol);

    const outcome = await protocol.process(anEvent(), credit(), { queue: () => Promise.reject(down) });

    expect(outcome).toEqual({ kind: 'store-down', reason: 'QUEUE_UNAVAILABLE' });
    expect(await rowOf(protocol)).toEqual(before);
  });

  it('is the only reason to queue before a takeover, so a takeover after a thrown error queues nothing', async () => {
    const protocol = await make();
    const { asked, queue } = aQueue(protocol);
    await protocol.process(anEvent(), throwing(new Error('boom')));

    await protocol.process(anEvent(), credit(), { queue });

    expect(asked).toEqual([]);
  });
});

describe('a misconfigured deployment', () => {
  it.each(['AccessDeniedException', 'ResourceNotFoundException'])(
    'that causes %s at the commit uses up no attempts and never parks the event',
    async (name) => {
      const protocol = await make();
      protocol.stage.intercept((call) =>
        call.name === 'TransactWriteItemsCommand' ? { before: sdkError(name) } : undefined,
      );

      for (let n = 0; n < 2 * MAX_ATTEMPTS; n += 1) {
        expect(await protocol.process(anEvent(), credit())).toMatchObject({ kind: 'store-down' });
      }

      expect(protocol.parked).toEqual([]);
      expect(await rowOf(protocol)).toMatchObject({ status: 'failed', attempts: 0, failures: 0 });
      protocol.stage.intercept(undefined);
      expect(await protocol.process(anEvent(), credit())).toEqual({ kind: 'processed', attempt: 1 });
    },
  );
});

it('frees the serialize key of an event whose commit is rejected', async () => {
  const { process } = await make();
  const serialize = () => 'acct-1';
  const check = { TableName: 'accounts', Key: { accountId: 'a' }, ConditionExpression: 'attribute_exists(accountId)' };
  await process(anEvent(), { serialize, handle: async (_event, work) => work.write({ ConditionCheck: check }) });

  expect((await process(anEvent({ eventId: 'evt_2' }), { serialize, handle: credit() })).kind).toBe('processed');
});

it.each<[string, boolean, ProcessOptions]>([
  ['is queued', true, { queue: async () => {} }],
  ['cannot be queued', false, { queue: () => Promise.reject(down) }],
  ['still has its message', true, { caller: { kind: 'worker', receives: 1 } }],
])('a failed event that %s has the time of its next attempt on its row: %s', async (_case, expected, options) => {
  const { process, store } = await make();

  await process(anEvent(), { handle: throwing(new Error('boom')), retryFor: hours(1) }, options);

  expect((await store.read(anEvent().key))?.nextAttemptAt !== undefined).toBe(expected);
});
