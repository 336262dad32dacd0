/** Reads the values of `--header`. */

import { InvalidArgumentError } from 'commander';

type Headers = Readonly<Record<string, string>>;

export function parseHeader(text: string, before: Headers = {}): Headers {
  const [, name, value = ''] = /^([\w.-]+): *([ -~]*)$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('Expected name:value in printable ASCII.');
  return { ...before, [name.toLowerCase()]: value.trim() };
}

/** The HTTP client sets these from the body. With another value, as from a captured request, the receiver would wait. */
const FRAMING = ['content-length', 'transfer-encoding'];

/** Drops the headers that describe the body's length, with a note for each. */
export const withoutFraming = (
  given: Headers = {},
): { readonly headers: Headers; readonly notes: readonly string[] } => ({
  headers: Object.fromEntries(Object.entries(given).filter(([name]) => !FRAMING.includes(name))),
  notes: FRAMING.filter((name) => name in given).map((name) => `--header ${name} is ignored: it is set from the body.`),
});
