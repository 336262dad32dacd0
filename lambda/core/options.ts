/**
 * Reads what users write as options. Types are gone when the code runs, so it may be anything: a misspelt option is not
 * overlooked, and all that is wrong is said at once.
 *
 * Presets make their rules when they are called: what is made when a module is loaded is in every bundle, used or not.
 */

import { cutText } from './encoding/cut-text.ts';

/** What one option may be. */
export interface OptionRule<Value> {
  /** Ends the sentence "… needs this option to be". */
  readonly what: string;
  /** `undefined` for what it may not be. */
  readonly read: (given: unknown) => Value | undefined;
  /** Whether a wrong one may hold a secret: it is not repeated then. */
  readonly isPrivate?: boolean;
  /** What else is the matter with one that could be read: the end of a sentence about whose options these are. */
  objectionTo?(value: Value): string | undefined;
  /** What it is when it is left out. Without it the option has to be there. */
  readonly otherwise?: { readonly value: Value };
}

/** A rule for each option there is. */
export type OptionRules<Options> = { readonly [Name in keyof Options]-?: OptionRule<unknown> };

export type OptionValues<Rules> = {
  readonly [Name in keyof Rules]: Rules[Name] extends OptionRule<infer Value> ? Value : never;
};

export interface ReadOptions<Rules> {
  /** Ends of sentences that begin with whose options they are. */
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
    // A text in the place of options is most likely a secret.
    const hint = typeof options === 'string' ? `. ${SECRETS}` : '';
    return { problems: [`takes an object of options, got ${got}${hint}`] };
  }
  const known = Object.keys(rules);
  const problems = Object.keys(options).flatMap((name) => (known.includes(name) ? [] : [unknownOption(name, known)]));
  const values = Object.entries<OptionRule<unknown>>(rules).map(([name, rule]) => {
    const given: unknown = Reflect.get(options, name);
    if (given === undefined && rule.otherwise !== undefined) return [name, rule.otherwise.value];
    const value = rule.read(given);
    const problem = value === undefined ? misfit(name, rule, given) : rule.objectionTo?.(value);
    if (problem !== undefined) problems.push(problem);
    return [name, value];
  });
  return problems.length > 0 ? { problems } : { problems, values: Object.fromEntries(values) };
}

function misfit(name: string, { what, isPrivate }: OptionRule<unknown>, given: unknown): string {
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

/** One of these, which somebody has to choose. */
export const choiceOf = <const Word extends string | number | boolean>(
  ...words: readonly Word[]
): OptionRule<Word> => ({
  what: words.map((word) => (typeof word === 'string' ? `'${word}'` : word)).join(' or '),
  read: (given) => words.find((word) => word === given),
});

/** One of these; the first where nobody chooses. */
export const oneOf = <const Word extends string | number | boolean>(first: Word, ...others: readonly Word[]) =>
  withDefault(choiceOf(first, ...others), first);

export const textOf = <Value>(what: string, parse: (text: string) => Value | undefined): OptionRule<Value> => ({
  what,
  read: (given) => (typeof given === 'string' ? parse(given) : undefined),
});

/** As it is, when it passes. */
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

/** Its value is not quoted: the likeliest mistake is a signing secret where options are due. */
function unknownOption(name: string, known: readonly string[]): string {
  const expected = known.length === 0 ? 'it takes none' : `it takes ${known.join(', ')}`;
  const isSecret = /secret|key|token/i.test(name);
  const hint = isSecret ? ` ${SECRETS}` : name === 'toleranceSeconds' ? ' It is an option of the source.' : '';
  return `does not know the option ${JSON.stringify(name)}; ${expected}.${hint}`;
}
