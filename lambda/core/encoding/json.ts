/**
 * Parses and serializes JSON without losing digits. `JSON.parse` rounds integers beyond 2^53, which can make two IDs or
 * amounts equal. Here they are parsed as `bigint`, and serialized unchanged.
 *
 * If an object repeats a key, the last value wins, as in `JSON.parse`. The event ID, the handler and the outbox all use
 * the same parsed value, so they cannot disagree.
 *
 * @see https://tc39.es/proposal-json-parse-with-source/
 */

type Reviver = (key: string, value: unknown, context?: { readonly source?: string }) => unknown;

const parseWith: (text: string, reviver?: Reviver) => unknown = JSON.parse;

// Parsing with a reviver is several times slower, so it runs only where 16 digits in a row occur.
const MAY_HOLD_LARGE_INTEGER = /\d{16}/;
const INTEGER = /^-?\d+$/;

const keepDigits: Reviver = (_key, value, context) => {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
  const source = context?.source;
  return source !== undefined && INTEGER.test(source) ? BigInt(source) : value;
};

/** @throws SyntaxError for text that is not JSON. */
export function parseJson(text: string): unknown {
  if (!MAY_HOLD_LARGE_INTEGER.test(text)) return parseWith(text);
  try {
    return parseWith(text, keepDigits);
  } catch (error) {
    if (error instanceof RangeError) return parseDeeplyNested(text);
    throw error;
  }
}

/**
 * A reviver recurses and overflows the stack at a few thousand levels; plain parsing does not. So this parses a second copy
 * with its numbers quoted, and walks both without recursion.
 */
function parseDeeplyNested(text: string): unknown {
  let isInString = false;
  const quoted = text.replace(/\\.|"|-?\d[\d.eE+-]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' ? token : `"${token}"`;
  });
  const root = { value: parseWith(text) };
  const pending: [object, object][] = [[root, { value: parseWith(quoted) }]];
  for (const [parent, sources] of pending) {
    for (const [key, value] of Object.entries(parent)) {
      const source = Reflect.get(sources, key);
      if (typeof value === 'object' && value !== null) pending.push([value, source]);
      else Reflect.set(parent, key, keepDigits(key, value, { source }));
    }
  }
  return root.value;
}

interface RawJson {
  rawJSON(text: string): unknown;
}
const hasRawJson = (json: object): json is RawJson => 'rawJSON' in json;

/** Returns a value that `JSON.stringify` writes as exactly `text`, which must be a JSON string or number. */
export const rawJson = (text: string): unknown => (hasRawJson(JSON) ? JSON.rawJSON(text) : JSON.parse(text));

/** Like `JSON.stringify`, but writes a `bigint` as a number. */
export function stringifyJson(value: unknown): string {
  return JSON.stringify(value, (_key, member: unknown) =>
    typeof member === 'bigint' ? rawJson(String(member)) : member,
  );
}
