/** Where a value is in a delivery: a header (lower-case name), or a path into the parsed body. */
export type Location = { readonly header: string } | { readonly json: readonly string[] };

/**
 * The text form of a {@link Location}: `header:x-event-id`, or `$.data.id` for a field of the body. A path has field
 * names only, with no array indexes or wildcards.
 */
export type LocationText = `header:${string}` | `$.${string}`;

/** Parses a {@link LocationText}, or returns `undefined` if it is invalid. */
export function parseLocation(text: string): Location | undefined {
  if (text.startsWith('header:')) {
    const header = parseHeaderName(text.slice('header:'.length));
    return header === undefined ? undefined : { header };
  }
  const json = text.startsWith('$.') ? parsePath(text) : undefined;
  return json === undefined ? undefined : { json };
}

/** Parses `$` (the body itself) or a path such as `$.a.b`. Returns `undefined` for anything else. */
export function parsePath(text: string): readonly string[] | undefined {
  const [root, ...names] = text.split('.');
  return root === '$' && names.every((name) => FIELD_NAME.test(name)) ? names : undefined;
}

/** Returns the header name in lower case, or `undefined` if it is not a valid HTTP header name. */
export const parseHeaderName = (text: string): string | undefined =>
  HEADER_NAME.test(text) ? text.toLowerCase() : undefined;

/** Headers that carry credentials. Handlers never see them, because they may log or store their headers. */
export const AUTHENTICATING: readonly string[] = [
  'authorization',
  'proxy-authorization',
  'cookie',
  'set-cookie',
  'x-api-key',
];

const FIELD_NAME = /^[A-Za-z_][A-Za-z0-9_-]*$/;

/** @see https://www.rfc-editor.org/rfc/rfc9110#section-5.6.2 */
const HEADER_NAME = /^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/;
