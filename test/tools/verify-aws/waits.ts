import type { EndpointKind } from './account.ts';

/** How long the checks wait, in milliseconds. */
export interface Limits {
  /** Between two tries. */
  readonly pollMs: number;
  /**
   * For a route, rule, role or event source mapping to take effect, and for an event to be retried. Lambda can take
   * several minutes to start reading a stream, and a throttled consumer gets its message again after three.
   *
   * @see https://docs.aws.amazon.com/lambda/latest/dg/with-ddb.html
   */
  readonly effectMs: number;
  /**
   * For a metric or an alarm. The metrics of a queue that has been inactive can be 15 minutes late.
   *
   * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/monitoring-using-cloudwatch.html
   */
  readonly metricMs: number;
  /** For the pollers of a disabled mapping to stop, and then to see that a queued event stays unapplied. */
  readonly holdMs: number;
  /** For reading the errors of a failed run. */
  readonly errorsMs: number;
}

const MINUTE_MS = 60_000;

/** The tests that plant a fault shorten this wait, because it can only run out. */
const miniStackEffectMs = (): number => Number(process.env['ONCEHOOK_TEST_EFFECT_MS'] ?? 2 * MINUTE_MS);

export const limitsOf = (endpoint: EndpointKind): Limits =>
  endpoint === 'MiniStack'
    ? { pollMs: 500, effectMs: miniStackEffectMs(), metricMs: 0, holdMs: 3000, errorsMs: 10_000 }
    : { pollMs: 5000, effectMs: 10 * MINUTE_MS, metricMs: 20 * MINUTE_MS, holdMs: 2 * MINUTE_MS, errorsMs: MINUTE_MS };

export interface Clock {
  now(): number;
  /** @throws when the run is interrupted. */
  sleep(ms: number): Promise<void>;
}

export interface Waits extends Clock, Limits {
  /** Repeats `attempt` until it succeeds. @throws its last error after `effectMs`, or the first that is final. */
  forEffect<T>(attempt: () => Promise<T>, isFinal?: (error: unknown) => boolean): Promise<T>;
  /** The same for `metricMs`, with fewer tries, because CloudWatch bills them. */
  forMetric<T>(attempt: () => Promise<T>): Promise<T>;
}

export function createWaits(clock: Clock, limits: Limits): Waits {
  async function repeat<T>(
    attempt: () => Promise<T>,
    limitMs: number,
    pollMs: number,
    isFinal?: (error: unknown) => boolean,
  ): Promise<T> {
    for (const deadline = clock.now() + limitMs; ; await clock.sleep(pollMs)) {
      try {
        return await attempt();
      } catch (error) {
        if (clock.now() >= deadline || isFinal?.(error) === true) throw error;
      }
    }
  }
  return {
    ...clock,
    ...limits,
    forEffect: (attempt, isFinal) => repeat(attempt, limits.effectMs, limits.pollMs, isFinal),
    forMetric: (attempt) => repeat(attempt, limits.metricMs, 6 * limits.pollMs),
  };
}
