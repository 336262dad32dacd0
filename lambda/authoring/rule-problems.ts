import { HANDLER_WARNINGS, type IgnorableWarning, isHandlerWarning } from '../core/event-warning.ts';
import { anyThat, type OptionRule, oneOf, optional, readOptions } from '../core/options.ts';
import { memberAt } from '../core/unknown-value.ts';
import { RATE_LIMIT } from './rate-limit.ts';
import { RETRY_FOR } from './retry-for.ts';

/**
 * Returns the problems with one entry of `on`, which is a handler or a rule. Without this check, an invalid rule would
 * fail only when its first event arrived, or would silently lose its ordering.
 */
export function ruleProblems(entry: unknown): readonly string[] {
  if (typeof entry === 'function') return [];
  if (typeof entry !== 'object' || entry === null || Array.isArray(entry)) return ['needs a handler'];
  const order: unknown = Reflect.get(entry, 'order');
  const inOrder = order === undefined ? [] : readOptions(order, ORDER).problems;
  return [...readOptions(entry, RULE_OPTIONS).problems, ...inOrder.map((problem) => `order: ${problem}`)];
}

const FUNCTION = anyThat('a function of the event', (given): given is object => typeof given === 'function');
const ANYTHING: OptionRule<unknown> = { what: 'anything', read: (given) => given };

const SCOPE = anyThat(
  '1 to 64 letters, digits, hyphens and underscores',
  (given): given is string => typeof given === 'string' && /^[\w-]{1,64}$/.test(given),
);

const ORDER = { resource: FUNCTION, sequence: FUNCTION, tie: oneOf('drop', 'apply'), scope: optional(SCOPE) };

/** The options of a rule. */
export const RULE_OPTIONS = {
  handle: FUNCTION,
  order: optional(ANYTHING),
  serialize: optional(FUNCTION),
  retryFor: RETRY_FOR,
  rateLimit: RATE_LIMIT,
  onConditionFailed: oneOf('fail', 'rerun'),
  schema: optional(anyThat('a Standard Schema, with ~standard.validate', isStandardSchema)),
};

/** @see https://standardschema.dev */
function isStandardSchema(given: unknown): given is object {
  // Some libraries create schemas as functions, or as objects without `Object.prototype`.
  return typeof memberAt(given, '~standard', 'validate') === 'function';
}

/** Validates `ignoreWarnings`, of sources and of a consumer. */
export const IGNORE_WARNINGS = optional(
  anyThat(
    `a list of ${HANDLER_WARNINGS.join(', ')}`,
    (given): given is readonly IgnorableWarning[] => Array.isArray(given) && given.every(isHandlerWarning),
  ),
);

/** Problems with the second argument of `defineSources`. */
export const hookProblems = (hooks: unknown): readonly string[] =>
  readOptions(hooks, {
    around: optional(FUNCTION),
    onOutcome: optional(FUNCTION),
    ignoreWarnings: IGNORE_WARNINGS,
  }).problems.map((problem) => `hooks: ${problem}`);
