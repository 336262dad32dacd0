import type { EventRule } from '../core/handler/handler.ts';
import type { RateLimit, RuleLimit } from '../core/handler/rate-limit.ts';
import { anyThat, type OptionRule, optional, readOptions } from '../core/options.ts';

/** The lowest rate. With less, hardly any waiting event would get its turn before it is parked. */
const ONE_A_DAY = 1 / 86_400;

/** Validates a `rateLimit` whose `key` receives this. */
export function rateLimitOption(input: 'event' | 'message'): OptionRule<object | undefined> {
  const options = {
    perSecond: anyThat(
      'a positive number, and at least one a day',
      (given): given is number => typeof given === 'number' && Number.isFinite(given) && given >= ONE_A_DAY,
    ),
    key: optional(anyThat(`a function of the ${input}`, (given): given is object => typeof given === 'function')),
  };
  return optional({
    ...anyThat(
      'an object, such as { perSecond: 10 }',
      (given): given is object => typeof given === 'object' && given !== null && !Array.isArray(given),
    ),
    problemWith(given: object) {
      const { problems } = readOptions(given, options);
      return problems.length === 0 ? undefined : problems.map((problem) => `rateLimit ${problem}`).join('; ');
    },
  });
}

/** Validates the `rateLimit` of a source or a rule. */
export const RATE_LIMIT: OptionRule<object | undefined> = rateLimitOption('event');

/** Returns the rule's own limit, or else its source's. */
export function limitOf(
  source: string,
  ofSource: RateLimit | undefined,
  rule: string,
  { rateLimit: own }: Pick<EventRule<never>, 'rateLimit'>,
): RuleLimit | undefined {
  const declared = ({ perSecond, key }: RateLimit<never>): RuleLimit => ({ source, perSecond, key });
  if (typeof own === 'object' && own !== null && 'perSecond' in own) return { ...declared(own), rule };
  return ofSource === undefined ? undefined : declared(ofSource);
}
