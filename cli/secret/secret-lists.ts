import { isRecord } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { StoredValue } from '../aws/secrets-manager.ts';

/**
 * The stored form of all sources' signing secrets: `{ "<source>": ["current", "previous"] }`. Changing one source's
 * entry preserves the others, even if they are invalid.
 */
export type SecretLists = Readonly<Record<string, unknown>>;

/**
 * A source's secrets, current secret first. `broken` means that the entry is not a list of strings, which makes the
 * receiver respond 503.
 */
export type SourceSecrets = readonly string[] | 'broken';

/** @throws UserError if the value is not a JSON object, because overwriting it could destroy unrecognized data. */
export function decodeSecretLists(stored: StoredValue): SecretLists {
  const value = stored.kind === 'none' ? {} : parse(stored.text);
  if (isRecord(value)) return value;
  throw new UserError(
    'The stored secret is not a JSON object. Repair it in Secrets Manager, or use secret set --replace-broken.',
  );
}

/** Secrets Manager's limit on a value, in bytes of UTF-8.
 * @see https://docs.aws.amazon.com/secretsmanager/latest/userguide/reference_limits.html */
export const MAX_VALUE_BYTES = 65_536;

/** @throws UserError if the value would exceed the Secrets Manager size limit. */
export function encodeSecretLists(lists: SecretLists): string {
  const text = JSON.stringify(lists);
  if (Buffer.byteLength(text) <= MAX_VALUE_BYTES) return text;
  throw new UserError(
    `The secrets would exceed the Secrets Manager limit of ${MAX_VALUE_BYTES} bytes. Drop unused secrets first.`,
  );
}

/** @returns an empty list for a source without an entry. */
export function secretsOf(lists: SecretLists, source: string): SourceSecrets {
  const entry = Object.hasOwn(lists, source) ? lists[source] : [];
  return Array.isArray(entry) && entry.every((secret) => typeof secret === 'string') ? entry : 'broken';
}

/** An empty list removes the entry. */
export function withSecrets(lists: SecretLists, source: string, secrets: readonly string[]): SecretLists {
  const { [source]: _before, ...others } = lists;
  return secrets.length === 0 ? others : { ...others, [source]: secrets };
}

function parse(text: string | undefined): unknown {
  try {
    return JSON.parse(text ?? '');
  } catch {
    return undefined;
  }
}
