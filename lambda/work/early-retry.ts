/**
 * Retries a backlog early when its dependency has recovered.
 *
 * Each function instance remembers when it last saw a rule succeed on an event that had failed before. A waiting
 * message of that rule whose own failure is older is attempted at once. Waiting messages arrive once in each hop, so
 * the backlog is spread over one hop, and no state is shared.
 *
 * An early attempt that fails is followed by a scheduled one. An event that always fails therefore runs at most twice
 * as often, and only while other events are recovering.
 */
import type { SourceRule } from '../core/handler/handler.ts';
import type { EventOutcome } from '../core/outcome.ts';
import type { EarlyRetry } from '../core/queue/wait-state.ts';
import type { EpochMs } from '../core/time.ts';

/** The recoveries that one function instance has observed. */
export interface Recoveries {
  observe(rule: SourceRule<never> | undefined, outcome: EventOutcome, now: EpochMs): void;
  /** Whether a message that is not due may be attempted now. */
  allowsEarly(rule: SourceRule<never> | undefined, early: EarlyRetry | undefined, now: EpochMs): boolean;
}

/** Allows no early retry. */
export const NO_RECOVERIES: Recoveries = { observe() {}, allowsEarly: () => false };

export function createRecoveries(): Recoveries {
  const recoveredAt = new WeakMap<SourceRule<never>, EpochMs>();
  return {
    observe(rule, outcome, now) {
      if (rule !== undefined && outcome.kind === 'processed' && outcome.attempt > 1) recoveredAt.set(rule, now);
    },
    // Without `retryFor`, an early attempt would use up one of `maxAttempts`.
    allowsEarly: (rule, early, now) =>
      rule?.retryFor !== undefined &&
      early !== undefined &&
      early.from <= now &&
      early.failedAt < (recoveredAt.get(rule) ?? 0),
  };
}
