import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { RetryLater } from '../../../lambda/core/handler/handler-errors.ts';
import { DATABASE_UNAVAILABLE } from '../../../lambda/core/handler/sql-handler.ts';
import { days } from '../../../lambda/core/time.ts';
import type { Store } from '../../../lambda/process/store.ts';
import { retrySoon, type Verdict } from '../../../lambda/process/verdict.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createProtocol, credit, lostResponse, sdkError } from '../../support/protocol.ts';

const APPLIED: Verdict = { kind: 'applied', output: { result: undefined, messages: [], alsoOnce: undefined } };
const FAILED: Verdict = { kind: 'failed', error: new Error('boom') };
const WORKER = { caller: { kind: 'worker', receives: 1 } } as const;

const isMark = (input: object) => JSON.stringify(input).includes('processedAt');
const make = async (maxAttempts = 5) => createProtocol(await createMemoryStage(), { maxAttempts });

/** A handler whose store is not DynamoDB, and ends every run with this verdict. */
function endingAs(verdict: Verdict, more: Partial<Store> = {}) {
  const oncehookStore: Store = {
    name: 'postgres',
    findEarlierCommit: async () => undefined,
    runOnce: async () => ({ verdict }),
    ...more,
  };
  return Object.assign(async () => {}, { oncehookStore });
}

describe('an event that another store has applied', () => {
  it('is marked as processed without another run, even if it has no attempt left', async () => {
    const { process, parked } = await make(1);
    await process(anEvent(), endingAs({ kind: 'unanswered', error: lostResponse() }), WORKER);

    const outcome = await process(anEvent(), endingAs(FAILED, { findEarlierCommit: async () => APPLIED }), WORKER);

    expect([outcome.kind, parked]).toEqual(['processed', []]);
  });

  it('is retried without counting an attempt if it cannot be marked', async () => {
    const { process, stage, parked } = await make(1);
    const before = sdkError('ValidationException');
    stage.intercept(({ input }) => (isMark(input) ? { before } : undefined));

    const outcome = await process(anEvent(), endingAs(APPLIED), WORKER);

    expect([outcome.kind, parked]).toEqual(['retry-later', []]);
    expect(await stage.items('inbox')).toMatchObject([{ status: 'failed', attempts: 0 }]);
  });

  it.each([
    ['a worker keeps trying', WORKER, 'processed'],
    ['the receiver queues it', { queue: async () => {} }, 'queued'],
  ])('cannot be marked for three seconds, so %s', async (_case, options, expected) => {
    const { process, stage, clock } = await make();
    const isThrottled = (input: object) => isMark(input) && clock.now() < T0 + 3000;
    stage.intercept(({ input }) => (isThrottled(input) ? { before: sdkError('ThrottlingException') } : undefined));

    expect((await process(anEvent(), endingAs(APPLIED), options)).kind).toBe(expected);
  });
});

it.each([
  [APPLIED, true],
  [FAILED, false],
])("runs the store's maintenance to its end only for a processed event (%#)", async (verdict, expected) => {
  const { process } = await make();
  let hasRun = false;
  async function afterCommit() {
    await setImmediate();
    hasRun = true;
  }

  await process(anEvent(), endingAs(verdict, { afterCommit }));

  expect(hasRun).toBe(expected);
});

describe('an event whose store cannot confirm what happened', () => {
  it('is parked again on a redelivery, without a run, after it was parked as unconfirmed', async () => {
    const { process, parked } = await make();
    const error = { name: 'Unconfirmed', message: 'the route did not respond' };
    await process(anEvent(), endingAs({ kind: 'park', reason: 'unconfirmed', error }));

    await process(anEvent(), endingAs(APPLIED));

    expect(parked.map(({ reason }) => reason)).toEqual(['unconfirmed', 'unconfirmed']);
  });

  it.each([
    [{ isUnsent: true }, 'not-sent'],
    [{}, 'possibly-applied'],
  ] as const)('with the notes %j is parked as %s after a day', async (notes, reason) => {
    const { process, clock } = await make();
    const verdict: Verdict = { kind: 'unavailable', error: lostResponse() };
    const handler = endingAs(verdict, { runOnce: async () => ({ verdict, notes }) });
    clock.advance(days(1));

    expect(await process(anEvent(), handler, { ...WORKER, postponedSince: T0 })).toMatchObject({
      kind: 'parked',
      reason,
    });
  });

  it.each([
    [true, 'retry-later'],
    [false, 'processed'],
  ])('with leavesLock: %s leaves the next event of its serialize key %s', async (leavesLock, expected) => {
    const { process } = await make();
    const serialize = () => 'acct-1';
    const handle = endingAs(FAILED, { runOnce: async () => ({ verdict: FAILED, leavesLock }) });
    await process(anEvent(), { serialize, handle }, WORKER);

    const next = await process(anEvent({ eventId: 'evt_2' }), { serialize, handle: credit() }, WORKER);

    expect(next.kind).toBe(expected);
  });
});

describe('an event that keeps waiting', () => {
  const unavailable = (name: string): Verdict => ({ kind: 'unavailable', error: sdkError(name) });
  const [noRoute, noDatabase] = [unavailable('NoRoute'), unavailable(DATABASE_UNAVAILABLE)];
  const busy = retrySoon('LockBusy', 'the key is locked');
  const planned: Verdict = { kind: 'retry-later', error: new RetryLater(5, 'no order yet'), seconds: 5 };

  it.each([
    ['a route', 599_999, false, noRoute, noRoute],
    ['a route', 600_000, true, noRoute, noRoute],
    ['a lock', 600_000, true, busy, busy],
    ['a lock, and then a route', 600_000, false, busy, noRoute],
    ['a database, which has its own alarm', 600_000, false, noDatabase, noDatabase],
    ["its handler's RetryLater", 600_000, false, planned, planned],
  ])('for %s is stalled after %i ms: %s', async (_cause, waitedMs, isStalled, first, second) => {
    const { process, clock } = await make();
    const options = { ...WORKER, postponedSince: clock.now() };
    await process(anEvent(), endingAs(first), options);
    clock.advance(waitedMs);

    const outcome = await process(anEvent(), endingAs(second), options);

    expect([outcome.kind, 'isStalled' in outcome]).toEqual(['retry-later', isStalled]);
  });
});
