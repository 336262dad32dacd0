import { processWide } from './process-wide.ts';

interface CachedSecret {
  readonly until: number;
  readonly value: Promise<string>;
}

/**
 * The values that `secret()` has read, by key. The cache is global because `oncehook/postgres`, which is bundled
 * separately, clears it when the database rejects a password.
 */
export const secretCache = (): Map<string, CachedSecret> => processWide('secretCache', () => new Map());

/** Every text that would reveal a secret. It outlives the cache, because a client can keep an old value. */
export const secretTexts = (): Set<string> => processWide('secretTexts', () => new Set());

/** Replaces the values that `secret()` has returned. The longest goes first, because it can contain another. */
export const withoutSecrets = (text: string): string =>
  [...secretTexts()]
    .sort((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '[redacted]'), text);
