interface CachedSecret {
  readonly until: number;
  readonly value: Promise<string>;
}

const KEY: unique symbol = Symbol.for('oncehook.secretCache');

/**
 * The values that `secret()` has read, by key. The cache is global because `oncehook/postgres`, which is bundled
 * separately, clears it when the database rejects a password.
 */
export function secretCache(): Map<string, CachedSecret> {
  const holder: typeof globalThis & { [KEY]?: Map<string, CachedSecret> } = globalThis;
  holder[KEY] ??= new Map();
  return holder[KEY];
}

const TEXTS: unique symbol = Symbol.for('oncehook.secretTexts');

/** Every text that would reveal a secret. It outlives the cache, because a client can keep an old value. */
export function secretTexts(): Set<string> {
  const holder: typeof globalThis & { [TEXTS]?: Set<string> } = globalThis;
  holder[TEXTS] ??= new Set();
  return holder[TEXTS];
}

/** Replaces the values that `secret()` has returned. The longest goes first, because it can contain another. */
export const withoutSecrets = (text: string): string =>
  [...secretTexts()]
    .sort((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '[redacted]'), text);
