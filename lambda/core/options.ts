/**
 * Validates the options that users pass. Types are not checked at run time, so any value is possible. Misspelled
 * options are rejected, and all problems are reported together.
 *
 * Presets create their option rules when they are called, because module-level values would end up in every bundle,
 * even if unused.
 */

import { cutText } from './encoding/cut-text.ts';

/** The validation rule for one option. */
export interface OptionRule<Value> {
  /** Describes a valid value. Completes the sentence "… needs this option to be". */
  readonly what: string;
  /** Returns the parsed value, or `undefined` if it is invalid. */
  readonly read: (given: unknown) => Value | undefined;
  /** Whether an invalid value may contain a secret, in which case the error does not quote it. */
  readonly isPrivate?: boolean;
  /** Checks a parsed value further. Returns a problem in the form of {@link ReadOptions.problems}, if there is one. */
  problemWith?(value: Value): string | undefined;
  /** The default value. Without one, the option is required. */
  readonly otherwise?: { readonly value: Value };
}

/** One rule for each option. */
export type OptionRules<Options> = { readonly [Name in keyof Options]-?: OptionRule<unknown> };

export type OptionValues<Rules> = {
  readonly [Name in keyof Rules]: Rules[Name] extends OptionRule<infer Value> ? Value : never;
};

export interface ReadOptions<Rules> {
  /**
   * Sentences without a subject, such as "needs mode to be …". The caller prefixes the name of the function or source.
   */
  readonly problems: readonly string[];
  /** Absent when there is a problem. */
  readonly values?: OptionValues<Rules>;
}

export function readOptions<Rules extends Readonly<Record<string, OptionRule<unknown>>>>(
  options: unknown,
  rules: Rules,
): ReadOptions<Rules> {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    const got = options === null ? 'null' : Array.isArray(options) ? 'a list' : typeof options;
    // A string passed instead of an options object is most likely a secret.
    const hint = typeof options === 'string' ? `. ${SECRETS}` : '';
    return { problems: [`takes an object of options, got ${got}${hint}`] };
  }
  const known = Object.keys(rules);
  const problems = Object.keys(options).flatMap((name) => (known.includes(name) ? [] : [unknownOption(name, known)]));
  const values = Object.entries<OptionRule<unknown>>(rules).map(([name, rule]) => {
    const given: unknown = Reflect.get(options, name);
    if (given === undefined && rule.otherwise !== undefined) return [name, rule.otherwise.value];
    const value = rule.read(given);
    const problem = value === undefined ? describeInvalid(name, rule, given) : rule.problemWith?.(value);
    if (problem !== undefined) problems.push(problem);
    return [name, value];
  });
  return problems.length > 0 ? { problems } : { problems, values: Object.fromEntries(values) };
}

function describeInvalid(name: string, { what, isPrivate }: OptionRule<unknown>, given: unknown): string {
  if (given === undefined) return `needs ${name}: ${what}`;
  return `needs ${name} to be ${what}${isPrivate ? '' : `, got ${shown(given)}`}`;
}

function shown(given: unknown): string {
  try {
    return cutText(JSON.stringify(given) ?? typeof given, 100);
  } catch {
    return typeof given;
  }
}

/** A required option that must be one of `words`. */
export const choiceOf = <const Word extends string | number | boolean>(
  ...words: readonly Word[]
): OptionRule<Word> => ({
  what: words.map((word) => (typeof word === 'string' ? `'${word}'` : word)).join(' or '),
  read: (given) => words.find((word) => word === given),
});

/** An option that must be one of the given values, and defaults to the first. */
export const oneOf = <const Word extends string | number | boolean>(first: Word, ...others: readonly Word[]) =>
  withDefault(choiceOf(first, ...others), first);

export const textOf = <Value>(what: string, parse: (text: string) => Value | undefined): OptionRule<Value> => ({
  what,
  read: (given) => (typeof given === 'string' ? parse(given) : undefined),
});

/** An option that accepts any value that passes the type guard. */
export const anyThat = <Value>(what: string, isOne: (given: unknown) => given is Value): OptionRule<Value> => ({
  what,
  read: (given) => (isOne(given) ? given : undefined),
});

const numberThat = (what: string, isOne: (given: number) => boolean): OptionRule<number> =>
  anyThat(what, (given): given is number => typeof given === 'number' && isOne(given));

export const positive = () => numberThat('a number above 0', (given) => Number.isFinite(given) && given > 0);

export const wholeNumber = (least: number, most = Infinity): OptionRule<number> =>
  numberThat(
    `a whole number ${most === Infinity ? `of at least ${least}` : `from ${least} to ${most}`}`,
    (given) => Number.isInteger(given) && given >= least && given <= most,
  );

export const withDefault = <Value>(rule: OptionRule<Value>, value: NoInfer<Value>): OptionRule<Value> => ({
  ...rule,
  otherwise: { value },
});

export const optional = <Value>(rule: OptionRule<Value>): OptionRule<Value | undefined> => ({
  ...rule,
  otherwise: { value: undefined },
});

const SECRETS = 'Secrets are set with `oncehook secret set`, never in code.';

/**
 * Describes an unknown option. Its value is not quoted, because the most likely mistake is passing a signing secret.
 */
function unknownOption(name: string, known: readonly string[]): string {
  const expected = known.length === 0 ? 'it takes none' : `it takes ${known.join(', ')}`;
  const isSecret = /secret|key|token/i.test(name);
  const hint = isSecret ? ` ${SECRETS}` : name === 'toleranceSeconds' ? ' It is an option of the source.' : '';
  return `does not support the option ${JSON.stringify(name)}; ${expected}.${hint}`;
}
