import { describe, expect, it } from 'vitest';
import type { InvocationResult } from '../../functions/invocation.ts';
import { type BatchDeps, deliverBatch } from '../../mappings/deliver-batch.ts';
import { aRecord, numbersOf } from './a-record.ts';

type FakeResponse = InvocationResult | ((numbers: string) => InvocationResult);

const DONE: InvocationResult = { kind: 'returned', payload: '{"batchItemFailures":[]}' };
const ERROR: InvocationResult = { kind: 'failed', reason: 'thrown' };
const failedFrom = (itemIdentifier: string): InvocationResult => ({
  kind: 'returned',
  payload: JSON.stringify({ batchItemFailures: [{ itemIdentifier }] }),
});

const LIMITS = { bisectsOnError: false, reportsItemFailures: true, maxRetries: undefined, maxAgeMs: undefined };

/** Delivers the records `1` to `n` and returns what happened, in order. The last response is repeated as needed. */
async function deliver(
  n: number,
  responses: readonly FakeResponse[],
  limits: Partial<Parameters<typeof deliverBatch>[1]> = {},
  more: Partial<BatchDeps> = {},
) {
  const happened: string[] = [];
  const waits: number[] = [];
  let asked = 0;
  const records = Array.from({ length: n }, (_, at) => aRecord(String(at + 1)));
  await deliverBatch(
    records,
    { ...LIMITS, ...limits },
    {
      now: () => 0,
      firstWaitMs: 100,
      shouldContinue: async () => true,
      wait: async (ms) => {
        waits.push(ms);
      },
      invoke: async (batch) => {
        happened.push(`run ${numbersOf(batch)}`);
        const response = responses[Math.min(asked, responses.length - 1)] ?? DONE;
        asked += 1;
        return typeof response === 'function' ? response(numbersOf(batch)) : response;
      },
      repeats: () => false,
      passed: (last) => happened.push(`passed ${last.dynamodb.SequenceNumber}`),
      discard: async (batch, { condition, invokeCount }) => {
        happened.push(`discarded ${numbersOf(batch)} ${condition} after ${invokeCount}`);
      },
      ...more,
    },
  );
  return { happened, waits };
}

describe('a stream batch', () => {
  it('is checkpointed when the function succeeds', async () => {
    expect((await deliver(3, [DONE])).happened).toEqual(['run 123', 'passed 3']);
  });

  it('is delivered twice on a repeat fault, and the second response decides the result', async () => {
    const repeats = () => true;

    expect((await deliver(2, [DONE], {}, { repeats })).happened).toEqual(['run 12', 'run 12', 'passed 2']);
    expect((await deliver(2, [DONE, failedFrom('2'), DONE], {}, { repeats })).happened).toEqual([
      'run 12',
      'run 12',
      'passed 1',
      'run 2',
      'passed 2',
    ]);
  });

  it('is retried unchanged after an error, with exponential backoff', async () => {
    const { happened, waits } = await deliver(2, [ERROR, ERROR, ERROR, DONE]);

    expect(happened).toEqual(['run 12', 'run 12', 'run 12', 'run 12', 'passed 2']);
    expect(waits).toEqual([100, 200, 400]);
  });

  it('is retried from the record that the response reports as failed', async () => {
    expect((await deliver(4, [failedFrom('3'), DONE])).happened).toEqual([
      'run 1234',
      'passed 2',
      'run 34',
      'passed 4',
    ]);
  });

  it('is bisected after an error, and only the failing record is discarded', async () => {
    const poison: FakeResponse = (numbers) => (numbers.includes('3') ? ERROR : DONE);

    const { happened } = await deliver(4, [poison], { bisectsOnError: true, maxRetries: 1 });

    expect(happened).toEqual([
      'run 1234',
      'run 12',
      'passed 2',
      'run 34',
      'run 3',
      'run 3',
      'discarded 3 RetryAttemptsExhausted after 4',
      'passed 3',
      'run 4',
      'passed 4',
    ]);
  });

  it('is discarded only after exactly maxRetries retries', async () => {
    expect((await deliver(1, [ERROR, ERROR, DONE], { maxRetries: 2 })).happened).toEqual([
      'run 1',
      'run 1',
      'run 1',
      'passed 1',
    ]);
    expect((await deliver(1, [ERROR], { maxRetries: 2 })).happened).toEqual([
      'run 1',
      'run 1',
      'run 1',
      'discarded 1 RetryAttemptsExhausted after 3',
      'passed 1',
    ]);
  });

  it('has its retry count reset when it makes progress', async () => {
    const { happened } = await deliver(2, [failedFrom('1'), failedFrom('2'), failedFrom('2'), DONE], { maxRetries: 1 });

    expect(happened).toEqual([
      'run 12',
      'run 12',
      'passed 1',
      'run 2',
      'discarded 2 RetryAttemptsExhausted after 2',
      'passed 2',
    ]);
  });

  it('does not use up retries when it is throttled', async () => {
    const throttled: InvocationResult = { kind: 'throttled' };

    const { happened } = await deliver(1, [throttled, throttled, throttled, DONE], { maxRetries: 0 });

    expect(happened).toEqual(['run 1', 'run 1', 'run 1', 'run 1', 'passed 1']);
  });

  it.each([
    [160_000, ['run 1', 'passed 1']],
    [160_001, ['discarded 1 RecordAgeExceeded after 0', 'passed 1']],
  ])(
    'with a maximum age of 100 s is discarded after a further one-minute margin (at %d ms: %j)',
    async (nowMs, expected) => {
      expect((await deliver(1, [DONE], { maxAgeMs: 100_000 }, { now: () => nowMs })).happened).toEqual(expected);
    },
  );

  it('is not checkpointed if the mapping stops during the invocation', async () => {
    let ended = false;
    const crash: FakeResponse = () => {
      ended = true;
      return { kind: 'crashed', reason: 'killed' };
    };

    const { happened } = await deliver(2, [crash], { maxRetries: 0 }, { shouldContinue: async () => !ended });

    expect(happened).toEqual(['run 12']);
  });
});
