import { anyThat, optional } from '../core/options.ts';
import { DEFAULT_RETRY_FOR } from '../core/retry-period.ts';
import { type DurationMs, days, hours, seconds } from '../core/time.ts';
import { publishedBy } from './publishing.ts';
import { allRulesOf } from './repairs.ts';
import type { Sources } from './source.ts';

/** Validates `retryFor`. Three days match Stripe's own retries and leave most of SQS's 14 days of retention. */
export const RETRY_FOR = optional(
  anyThat(
    'a duration from one second to hours(72), such as hours(20)',
    (given): given is DurationMs => typeof given === 'number' && given >= seconds(1) && given <= days(3),
  ),
);

/** The longest `retryFor` of any rule and of the consumer, or `undefined` if none has one. */
export const longestRetryFor = (
  sources: Sources,
  consumer: { readonly handle?: unknown; readonly retryFor?: DurationMs | undefined } | undefined,
): DurationMs | undefined =>
  [
    { retryFor: consumer?.retryFor ?? (publishedBy(consumer?.handle) && DEFAULT_RETRY_FOR) },
    ...[...sources.values()].flatMap(allRulesOf),
  ]
    .flatMap((rule) => rule.retryFor ?? [])
    .toSorted((a, b) => b - a)[0];

/** Explains why `retryFor` does not fit the dedup window, or returns `undefined`. */
export const retryWindowProblem = (
  retryFor: DurationMs | undefined,
  windowDays: number | 'forever',
): string | undefined =>
  retryFor === undefined || windowDays === 'forever' || retryFor < days(windowDays)
    ? undefined
    : `retryFor is hours(${retryFor / hours(1)}), but must be shorter than dedupWindowDays (${windowDays}). Shorten retryFor or lengthen the window.`;
