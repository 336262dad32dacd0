import type { WebhookEvent } from './handler.ts';

/** Identifies the event that an outcome belongs to. */
export type OutcomeEvent = Pick<WebhookEvent, 'source' | 'id' | 'type'>;

/** How one delivery or retry of an event ended. */
export interface Outcome {
  /** The same value as the `outcome` log field. */
  readonly kind:
    | 'processed'
    | 'duplicate'
    | 'superseded'
    | 'ignored'
    | 'queued'
    | 'in-progress'
    | 'failed'
    | 'retry-later'
    | 'parked'
    | 'already-parked'
    | 'expired'
    | 'claim-lost'
    | 'too-little-time'
    | 'store-down';
  /** Why the event was queued or parked, or the error code for `store-down`. */
  readonly reason: string | undefined;
  /** The attempt number, starting at 1, or 0 if the outcome does not belong to an attempt. */
  readonly attempt: number;
  /**
   * The original error from the handler, the schema or the commit, or `undefined` if nothing failed.
   * To report failures, test this field rather than `kind`: a failed attempt that will be retried can be `queued`.
   */
  readonly error: unknown;
}

/** Functions that run for the events of every source. Pass them as the second argument of `defineSources`. */
export interface Hooks {
  /**
   * Wraps each handler run, for example in a tracing span. Call `next` exactly once and await it.
   * The hook cannot change the handler's result or suppress its error.
   *
   * @example around: (event, next) => Sentry.startSpan({ name: event.type }, next)
   */
  readonly around?: ((event: WebhookEvent, next: () => Promise<unknown>) => unknown) | undefined;
  /**
   * Receives every outcome once it is final. Oncehook waits up to one second for the hook.
   * An error or timeout in the hook is logged and does not change the outcome.
   *
   * @example onOutcome: (event, { error }) => error !== undefined && Sentry.captureException(error)
   */
  readonly onOutcome?: ((event: OutcomeEvent, outcome: Outcome) => unknown) | undefined;
}
