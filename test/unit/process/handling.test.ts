import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { RetryLater } from '../../../lambda/core/handler/handler-errors.ts';
import { plus } from '../../../lambda/core/time.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createProtocol, credit, sdkError } from '../../support/protocol.ts';

const make = async () => createProtocol(await createMemoryStage());

describe('an attempt', () => {
  it.each([
    [
      'an ordinary error',
      new TypeError('x is undefined'),
      { kind: 'failed', error: { name: 'TypeError', message: 'x is undefined' } },
    ],
    ['something that is not an Error', 'text', { kind: 'failed', error: { name: 'string' } }],
  ])('releases the claim and counts a failure if the handler throws %s', async (_case, thrown, expected) => {
    const { stage, process } = await make();

    const outcome = await process(anEvent(), async () => {
      throw thrown;
    });

    expect(outcome).toMatchObject({ attempt: 1, ...expected });
    expect((await stage.items('inbox'))[0]).toMatchObject({ status: 'failed', attempts: 1, failures: 1 });
  });

  it('truncates an error message to 300 characters, in the row and in the outcome', async () => {
    const { stage, process } = await make();

    const outcome = await process(anEvent(), async () => {
      throw new Error('m'.repeat(301));
    });

    expect(outcome).toMatchObject({ error: { message: 'm'.repeat(300) } });
    expect((await stage.items('inbox'))[0]).toMatchObject({ lastError: { message: 'm'.repeat(300) } });
  });

  it.each([Number.NaN, Number.POSITIVE_INFINITY])('cannot construct a RetryLater of %d seconds', (seconds) => {
    expect(() => new RetryLater(seconds, 'x')).toThrow(RangeError);
  });

  it.each([
    [1, 1],
    [86_400, 86_400],
    [1799.347, 1800],
    [0, 1],
    [-2.5, 1],
    [86_401, 86_400],
  ])('can construct a RetryLater of %d seconds, which waits for %i', (seconds, expected) => {
    expect(new RetryLater(seconds, 'x').seconds).toBe(expected);
  });

  it("passes the event's fields and the attempt number to the handler", async () => {
    const { process } = await make();
    const seen: unknown[] = [];
    const event = anEvent({
      occurredAt: plus(T0, -5000),
      headers: { 'user-agent': 'x' },
      types: ['slip.credited', 'slip'],
    });

    await process(event, async (given, work) => {
      seen.push({ ...given, rawBody: undefined }, work.attempt);
      return undefined;
    });

    expect(seen).toEqual([
      {
        source: 'bazaar',
        id: 'evt_1',
        type: 'slip.credited',
        body: { type: 'slip.credited', data: { account: 'acct-1', amount: 500 } },
        rawBody: undefined,
        headers: { 'user-agent': 'x' },
        receivedAt: '2026-12-01T00:00:00.000Z',
        occurredAt: '2026-11-30T23:59:55.000Z',
      },
      1,
    ]);
  });

  it("passes the invocation's abort signal to the handler", async () => {
    const { process } = await make();
    const controller = new AbortController();
    controller.abort();

    const outcome = await process(anEvent(), async (_event, work) => work.signal.throwIfAborted(), {
      signal: controller.signal,
    });

    expect(outcome).toMatchObject({ kind: 'failed', error: { name: 'AbortError' } });
  });
});

describe('a schema', () => {
  const schema = v.object({ data: v.object({ account: v.string(), amount: v.pipe(v.number(), v.integer()) }) });

  it('lets a valid body reach the handler', async () => {
    const { process } = await make();

    const outcome = await process(anEvent(), { handle: credit(), schema: schema as never });

    expect(outcome.kind).toBe('processed');
  });

  it('parks an invalid body with the path and the expected type, but not the value', async () => {
    const { process } = await make();
    const body = { data: { account: 'secret-account', amount: 'secret-amount' } };

    const outcome = await process(anEvent({ body }), { handle: credit(), schema: schema as never });

    expect(outcome).toMatchObject({
      kind: 'parked',
      reason: 'permanent',
      error: { message: 'the body does not match the schema at data.amount: 1 problem(s), expected number' },
    });
  });
});

describe('the measurements of an attempt', () => {
  it('include the handler time, the commit time and the number of conflicts', async () => {
    const { clock, measures, process, stage } = await make();
    let conflicts = 2;
    stage.intercept((call) => {
      if (call.name !== 'TransactWriteItemsCommand' || conflicts === 0) return undefined;
      conflicts -= 1;
      return {
        before: sdkError('TransactionCanceledException', { CancellationReasons: [{ Code: 'TransactionConflict' }] }),
      };
    });

    await process(anEvent(), async (event, work) => {
      clock.advance(70);
      return credit()(event, work);
    });

    expect(measures).toEqual([{ fromLapsed: false, handler: 70, commit: expect.any(Number), conflicts: 2 }]);
    expect(measures[0]?.commit).toBeGreaterThan(0);
  });

  it('have no commit time if the handler failed, and are not reported for a duplicate', async () => {
    const { measures, process } = await make();

    await process(anEvent(), async () => {
      throw new Error('boom');
    });
    await process(anEvent(), credit());
    await process(anEvent(), credit());

    expect(measures.map(({ commit }) => commit !== undefined)).toEqual([false, true]);
  });

  it('report a takeover after a crashed attempt, but not after a released one', async () => {
    const { clock, measures, process } = await make();
    const begun = Promise.withResolvers<void>();
    void process(anEvent(), () => {
      begun.resolve();
      return new Promise(() => {});
    });
    await begun.promise;
    clock.advance(11_001);

    await process(anEvent(), async () => {
      throw new Error('boom');
    });
    await process(anEvent(), credit());

    expect(measures.map(({ fromLapsed }) => fromLapsed)).toEqual([true, false]);
  });
});
