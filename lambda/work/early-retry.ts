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

/** The recoveries that one function instance has observed. A consumer passes `topic`, which then replaces the rule. */
export interface Recoveries {
  observe(rule: SourceRule<never> | undefined, outcome: EventOutcome, now: EpochMs, topic?: string): void;
  /** Whether a message that is not due may be attempted now. */
  allowsEarly(
    rule: SourceRule<never> | undefined,
    early: EarlyRetry | undefined,
    now: EpochMs,
    topic?: string,
  ): boolean;
}

/** Allows no early retry. */
export const NO_RECOVERIES: Recoveries = { observe() {}, allowsEarly: () => false };

export function createRecoveries(): Recoveries {
  const byRule = new WeakMap<SourceRule<never>, EpochMs>();
  const byTopic = new Map<string, EpochMs>();
  return {
    observe(rule, outcome, now, topic) {
      if (rule?.retryFor === undefined || outcome.kind !== 'processed' || outcome.attempt <= 1) return;
      if (topic === undefined) byRule.set(rule, now);
      else byTopic.set(topic, now);
    },
    // Without `retryFor`, an early attempt would use up one of `maxAttempts`.
    allowsEarly: (rule, early, now, topic) =>
      rule?.retryFor !== undefined &&
      early !== undefined &&
      early.from <= now &&
      early.failedAt < ((topic === undefined ? byRule.get(rule) : byTopic.get(topic)) ?? 0),
  };
}
