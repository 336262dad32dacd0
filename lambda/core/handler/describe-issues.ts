/**
 * Describes a schema failure without the payload. A validator's text may quote the value, so nothing is copied from it
 * except words of a fixed vocabulary.
 */
import type { StandardIssue } from './standard-schema.ts';

const TYPES =
  /\b(string|number|int|integer|bigint|boolean|object|record|array|tuple|null|date|datetime|email|url|uuid)\b/g;

/** Names the path of the first issue and, where the validator reveals it, what was expected there. */
export function describeIssues(issues: readonly StandardIssue[]): string {
  const [issue] = issues;
  const path = issue?.path?.map((part) => String(typeof part === 'object' ? part.key : part)).join('.') || 'its root';
  const expected = issue && expectationOf(issue);
  return `the body does not match the schema at ${path}: ${issues.length} problem(s)${expected === undefined ? '' : `, expected ${expected}`}`;
}

function expectationOf(issue: StandardIssue): string | undefined {
  // Not part of Standard Schema, but zod, valibot and ArkType set some of these even with a custom message.
  const [expected, values, options] = ['expected', 'values', 'options'].map((name) => Reflect.get(issue, name));
  // zod lists the issues of each member of a union.
  const members: unknown = Reflect.get(issue, 'errors');
  const alternatives = Array.isArray(members) ? members.flat().filter((member) => member?.path?.length === 0) : [];
  if (Array.isArray(members) && members.length > 0 && alternatives.length === members.length)
    return [...new Set(alternatives.flatMap((member) => expectationOf(member) ?? []))].join(' or ') || undefined;
  const message = String(issue.message);
  const stated =
    typeof expected === 'string'
      ? expected
      : (/(?:must be|^expected|^invalid(?: ISO)?) ([^,:]*)/i.exec(message)?.[1] ?? '');
  // The closing quote is optional, because a search that failed without one would start again at each escaped quote.
  // A very long quotation can still overflow the stack of the search, so it sees only the start.
  const wanted = stated
    .slice(0, 10_000)
    .replace(/"(\\.|[^"\\])*"?/g, '""')
    .replace(/\b(was|but|got|received)\b.*/s, '');
  if (/^Invalid key: .* received undefined$|^Missing key$|^is missing$|\bis (a )?required( field)?$/.test(message))
    return 'a value';
  if (Array.isArray(values ?? options) || /^\(?""/.test(wanted)) return 'one of the allowed values';
  return [...new Set(wanted.toLowerCase().match(TYPES))].join(' or ') || undefined;
}
