import { listOf, recordOf } from '../../stack/template/template.ts';

/** One statement of a policy document. */
export type Statement = Readonly<Record<string, unknown>>;

/** Returns a policy's statements. `Statement` can be a single object or a list. */
export const statementsOf = (document: Statement): readonly Statement[] => {
  const statements = document['Statement'];
  return (Array.isArray(statements) ? statements : [statements]).map(recordOf);
};

/** Returns the strings of a policy element, which can be a single string or a list. */
export const textsOf = (value: unknown): readonly string[] =>
  typeof value === 'string' ? [value] : listOf(value).filter((each) => typeof each === 'string');

/** Matches an IAM pattern, in which `*` matches any text and `?` matches one character. */
export function matches(pattern: string, text: string): boolean {
  const expression = RegExp.escape(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.');
  return new RegExp(`^${expression}$`, 's').test(text);
}

/** Matches an ARN segment by segment. A wildcard cannot span segments, but the last segment can contain colons. */
export function matchesArn(pattern: string, arn: string): boolean {
  const [patterns, parts] = [partsOf(pattern), partsOf(arn)];
  if (pattern === '*') return true;
  return patterns.length === parts.length && patterns.every((part, n) => matches(part, parts[n] ?? ''));
}

const partsOf = (arn: string): readonly string[] => {
  const parts = arn.split(':');
  return [...parts.slice(0, 5), parts.slice(5).join(':')];
};
