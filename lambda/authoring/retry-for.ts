import type { SourceRule } from '../core/handler/handler.ts';
import { anyThat, optional } from '../core/options.ts';
import { type DurationMs, days, hours, milliseconds, seconds } from '../core/time.ts';
import { allRulesOf } from './repairs.ts';
import type { Source, Sources } from './source.ts';

/** Validates `retryFor`. Three days match Stripe's own retries and leave most of SQS's 14 days of retention. */
export const RETRY_FOR = optional(
  anyThat(
    'a duration from one second to hours(72), such as hours(20)',
    (given): given is DurationMs => typeof given === 'number' && given >= seconds(1) && given <= days(3),
  ),
);

/** Gives `retryFor` to each rule and repair that has none, except where the provider retries. */
export function withDefaultRetryFor(sources: Sources, retryForMs: number | undefined): Sources {
  if (retryForMs === undefined) return sources;
  const timed = (rules: Source['rules']): Source['rules'] =>
    mapValues(rules, (rule) => (rule.retryFor === undefined ? withRetryFor(rule, milliseconds(retryForMs)) : rule));
  return mapValues(sources, (source) => ({
    ...source,
    rules: source.onFailure === 'ask-provider' ? source.rules : timed(source.rules),
    ...(source.repairs !== undefined && { repairs: mapValues(source.repairs, timed) }),
  }));
}

/** An early retry recognizes a rule by its identity, and a test receiver creates its functions many times. */
const copies = /* @__PURE__ */ new WeakMap<SourceRule<never>, SourceRule<never>>();

function withRetryFor(rule: SourceRule<never>, retryFor: DurationMs): SourceRule<never> {
  const known = copies.get(rule);
  const copy = known?.retryFor === retryFor ? known : { ...rule, retryFor };
  copies.set(rule, copy);
  return copy;
}

const mapValues = <Value>(map: ReadonlyMap<string, Value>, change: (value: Value) => Value): Map<string, Value> =>
  new Map([...map].map(([key, value]) => [key, change(value)]));

/** The longest `retryFor` of any rule and of the consumer, or `undefined` if none has one. */
export const longestRetryFor = (
  sources: Sources,
  consumer: { readonly retryFor?: DurationMs | undefined } | undefined,
): DurationMs | undefined =>
  [{ retryFor: consumer?.retryFor }, ...[...sources.values()].flatMap(allRulesOf)]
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
