/** Wildcard keys in a source's `on`: `*`, or a prefix that ends in a separator followed by `*`. */

/** Whether the key is a well-formed wildcard. */
export const isWildcard = (key: string): boolean => /^(?:[^*]+[./:_ [-])?\*$/.test(key);

/** Whether a key, exact or wildcard, matches an event type. */
export const matchesType = (key: string, type: string): boolean =>
  key.endsWith('*') ? type.startsWith(key.slice(0, -1)) : key === type;

/** The wildcard with the longest prefix that matches one of the types. */
export function longestWildcard(keys: Iterable<string>, types: readonly string[]): string | undefined {
  let longest: string | undefined;
  for (const key of keys) {
    const isLonger = key.endsWith('*') && key.length > (longest?.length ?? 0);
    if (isLonger && types.some((type) => matchesType(key, type))) longest = key;
  }
  return longest;
}
