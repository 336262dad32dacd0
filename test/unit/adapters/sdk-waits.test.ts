/** The waits of retry strategies that share a budget. `entry/throttling.test.ts` runs them in real clients. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { createWaitBudget, type WaitBudget } from '../../../lambda/adapters/sdk-waits.ts';

type Failure = { readonly errorType: 'THROTTLING' | 'TRANSIENT'; readonly retryAfterMs?: number };

const THROTTLED: Failure = { errorType: 'THROTTLING' };
const SERVER_ERROR: Failure = { errorType: 'TRANSIENT' };

let budget: WaitBudget;
const setJitter = (jitter: number) => vi.spyOn(Math, 'random').mockReturnValue(jitter);

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  budget = createWaitBudget();
  const random = setJitter(0.999);
  return () => {
    random.mockRestore();
    vi.useRealTimers();
  };
});

/** Fails both attempts of a new client's request, as the SDK reports them, and returns the time between them. */
async function fail({ errorType, retryAfterMs }: Failure): Promise<number> {
  const { retryStrategy } = budget.clientOptions();
  const error = () => ({ errorType, ...(retryAfterMs && { retryAfterHint: new Date(Date.now() + retryAfterMs) }) });
  const failedAt = Date.now();
  const token = await retryStrategy.refreshRetryTokenForRetry(
    await retryStrategy.acquireInitialRetryToken(''),
    error(),
  );
  await expect(retryStrategy.refreshRetryTokenForRetry(token, error())).rejects.toThrow('No retry token');
  return Date.now() - failedAt;
}

/** Starts each request after its delay, and returns their waits. */
async function waitsOf(...requests: readonly (readonly [delayMs: number, failure: Failure])[]): Promise<number[]> {
  const waits = Promise.all(
    requests.map(([delayMs, failure]) => new Promise((start) => setTimeout(start, delayMs)).then(() => fail(failure))),
  );
  await vi.runAllTimersAsync();
  return waits;
}

/** Requests that start so far apart that their waits cannot overlap. */
const inTurn = (...failures: readonly Failure[]) =>
  waitsOf(...failures.map((failure, n) => [n * 10_000, failure] as const));

describe("a delivery's long waits", () => {
  it.each([
    ['throttling', THROTTLED, [999, 1, 0]],
    ['throttling with Retry-After', { ...THROTTLED, retryAfterMs: 3000 }, [1000, 0, 0]],
    ['a server error with Retry-After', { ...SERVER_ERROR, retryAfterMs: 3000 }, [1000, 0, 0]],
  ])('total at most a second after %s', async (_what, failure, waits) => {
    expect(await inTurn(failure, failure, failure)).toEqual(waits);
  });

  it('count neither the time between them nor a last attempt', async () => {
    setJitter(0.6);

    expect(await inTurn(THROTTLED, THROTTLED)).toEqual([600, 400]);
  });

  it('count once where they overlap', async () => {
    setJitter(0.6);

    const waits = await waitsOf([0, THROTTLED], [0, THROTTLED], [100, THROTTLED], [5000, THROTTLED]);

    expect(waits).toEqual([600, 600, 600, 300]);
  });

  it('do not end before the delivery has waited half a second', async () => {
    setJitter(0.1);

    const waits = await waitsOf([0, THROTTLED], [0, THROTTLED], [200, THROTTLED], [5000, THROTTLED]);

    expect(waits).toEqual([500, 500, 300, 100]);
  });

  it('do not count against the next delivery', async () => {
    await inTurn(THROTTLED);

    budget.reset();

    expect(await inTurn(THROTTLED)).toEqual([999]);
  });
});

it('the short wait after a server error does not use the budget, and remains when that is spent', async () => {
  expect(await inTurn(SERVER_ERROR, THROTTLED, THROTTLED, SERVER_ERROR)).toEqual([49, 999, 1, 49]);
});
