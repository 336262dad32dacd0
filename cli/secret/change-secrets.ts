import { sourceOfApiKeyName } from '../../lambda/core/api-key-name.ts';
import { assertNever } from '../../lambda/core/assert-never.ts';
import { targetOfSecretName } from '../../lambda/core/outbox/target.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { SigningSecretStore } from '../aws/secrets-manager.ts';
import { decodeSecretLists, encodeSecretLists, type SourceSecrets, secretsOf, withSecrets } from './secret-lists.ts';

/** A source's secrets after a change. */
export interface SecretChange {
  readonly secrets: readonly string[];
  /** Something the operator should look at. */
  readonly warning: string | undefined;
}

/**
 * Reads, changes one source's list and writes all of it back.
 *
 * @param change Gives the new list; throws a UserError to leave everything as it is.
 * @param replaceBroken Starts from nothing when the stored value cannot be decoded.
 * @throws UserError when nothing was changed, or when another writer's change may be lost.
 */
export async function changeSecrets(
  store: SigningSecretStore,
  source: string,
  change: (before: SourceSecrets) => readonly string[],
  replaceBroken = false,
): Promise<SecretChange> {
  const seen = await store.read();
  const lists = replaceBroken ? decodeOrEmpty(seen) : decodeSecretLists(seen);
  const secrets = change(secretsOf(lists, source));
  const ending = await store.write(encodeSecretLists(withSecrets(lists, source, secrets)), seen);
  switch (ending.kind) {
    case 'stored':
      return { secrets, warning: undefined };
    case 'unchecked':
      return { secrets, warning: `Stored, but the check for concurrent changes failed: ${ending.reason}` };
    case 'raced':
      throw new UserError(
        `The secrets were changed concurrently, so one change may be lost. Check with oncehook secret show ${source} and repeat it.`,
      );
    default:
      return assertNever(ending);
  }
}

function decodeOrEmpty(seen: Parameters<typeof decodeSecretLists>[0]) {
  try {
    return decodeSecretLists(seen);
  } catch {
    return {};
  }
}

/** @throws UserError for an entry that only `set` may replace. */
export function requireList(secrets: SourceSecrets, source: string): readonly string[] {
  if (secrets !== 'broken') return secrets;
  throw new UserError(
    `The stored value for ${source} is not a list of strings. Replace it: oncehook secret set ${source}`,
  );
}

/**
 * Makes `secret` the only one of its owner.
 *
 * @throws UserError when the write fails; nothing was changed.
 */
export async function setSecret(
  store: SigningSecretStore,
  source: string,
  secret: string,
  replaceBroken: boolean,
): Promise<SecretChange> {
  return changeSecrets(store, source, () => [secret], replaceBroken);
}

/**
 * The current and the previous secret. A third would be a forgotten one that still verifies signatures.
 */
const MAX_SECRETS = 2;

/**
 * Makes `secret` the current one and keeps the one before it, so that deliveries signed with either pass.
 *
 * @throws UserError when the secret is already stored, there are two, or the write fails;
 * nothing was changed.
 */
export async function addSecret(store: SigningSecretStore, source: string, secret: string): Promise<SecretChange> {
  return changeSecrets(store, source, (stored) => {
    const before = requireList(stored, source);
    if (before.includes(secret)) throw new UserError(`${source} already has this secret. Nothing was changed.`);
    if (before.length >= MAX_SECRETS) {
      throw new UserError(
        `${source} already has ${before.length} secrets. Remove the previous one first: oncehook secret drop ${source}`,
      );
    }
    return [secret, ...before];
  });
}

/**
 * Removes the oldest secret of a source, or the one at `index`. The last one goes only when it is named.
 *
 * @param index Counts from 1, as `show` does.
 * @throws UserError when there is no such secret, or it is the only one; nothing was changed.
 */
export async function dropSecret(
  store: SigningSecretStore,
  source: string,
  index: number | undefined,
): Promise<SecretChange> {
  return changeSecrets(store, source, (stored) => {
    const before = requireList(stored, source);
    if (before.length === 0) throw new UserError('This source has no secret to drop.');
    if (index === undefined && before.length === 1) {
      throw new UserError(
        `${source} has only one secret. Without it, ${withoutSecret(source)}. To drop it anyway, add --index 1.`,
      );
    }
    const position = (index ?? before.length) - 1;
    if (position >= before.length)
      throw new UserError(`--index ${index} is out of range: ${source} has only ${before.length}.`);
    return before.filter((_secret, at) => at !== position);
  });
}

/** What happens while an owner has no secret. */
export function withoutSecret(name: string): string {
  if (sourceOfApiKeyName(name) !== undefined) return 'scheduled reconciliation fails';
  return targetOfSecretName(name) === undefined
    ? `every delivery to ${name} gets 503`
    : `every message for ${name} waits`;
}

/**
 * The secrets of a source, the current first; what prints them masks them.
 *
 * @throws UserError when they cannot be read.
 */
export async function readSecrets(store: SigningSecretStore, source: string): Promise<readonly string[]> {
  return requireList(secretsOf(decodeSecretLists(await store.read()), source), source);
}
