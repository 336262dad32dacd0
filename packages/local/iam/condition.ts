import { recordOf } from '../template/template.ts';
import { matches, matchesArn, textsOf } from './statement.ts';

/** What is known of a call, by condition key. */
export type Context = Readonly<Record<string, string | string[]>>;

type Comparison = (wanted: string, actual: string) => boolean;

const sameText: Comparison = (wanted, actual) => wanted === actual;
const sameIgnoringCase: Comparison = (wanted, actual) => wanted.toLowerCase() === actual.toLowerCase();

/** By operator, of which there is a `Not` and an `IfExists` as well. */
const COMPARISONS: Readonly<Record<string, Comparison | undefined>> = {
  StringEquals: sameText,
  StringEqualsIgnoreCase: sameIgnoringCase,
  StringLike: matches,
  ArnEquals: matchesArn,
  ArnLike: matchesArn,
  Bool: sameIgnoringCase,
};

/**
 * Whether all conditions of a statement hold. Of a key that is not known here none holds, but for those that ask
 * for something else (`StringNotEquals`), and those that do without it (`IfExists`, `ForAllValues`).
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html
 */
export const holds = (conditions: Readonly<Record<string, unknown>>, context: Context): boolean =>
  Object.entries(conditions).every(([operator, keys]) =>
    Object.entries(recordOf(keys)).every(([key, wanted]) =>
      holdsFor(operator, textsOf(wanted), contextValueOf(key, context)),
    ),
  );

function holdsFor(operator: string, wanted: readonly string[], actual: Context[string] | undefined): boolean {
  if (operator === 'Null') return wanted.includes(String(actual === undefined));
  const isNegated = operator.includes('Not');
  if (actual === undefined) {
    // Of all values there are none, and none of them is any.
    if (operator.startsWith('For')) return operator.startsWith('ForAllValues:');
    return isNegated || operator.endsWith('IfExists');
  }
  const compare = COMPARISONS[operator.replace('Not', '').replace(/^For\w+:|IfExists$/g, '')];
  if (compare === undefined) return false;
  const passes = (value: string): boolean => wanted.some((each) => compare(each, value)) !== isNegated;
  return operator.startsWith('ForAllValues:') ? textsOf(actual).every(passes) : textsOf(actual).some(passes);
}

/** Names of keys are the same in any case. */
const contextValueOf = (key: string, context: Context): Context[string] | undefined =>
  Object.entries(context).find(([known]) => sameIgnoringCase(known, key))?.[1];
