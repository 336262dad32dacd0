/** Reads and caches the signing secrets of all sources, which are stored in one Secrets Manager secret. */
import { GetSecretValueCommand, type SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { isOncehookError, withDenial } from '../../core/errors.ts';
import type { Clock } from '../../core/ports.ts';
import { type EpochMs, seconds } from '../../core/time.ts';
import { createTokenBucket } from '../token-bucket.ts';
import { isOutage } from './is-outage.ts';

/** How long the secrets are cached, and so how long a removed secret is normally still accepted. */
const FRESH_FOR = seconds(300);

/** How long the cached secrets are still used during a Secrets Manager outage. */
const USABLE_FOR = seconds(3600);

/**
 * The rate limit for reads: a burst of five, then one per second for each instance. It bounds the cost of a flood of
 * bad signatures or of a missing secret. A new secret is normally picked up by the first delivery signed with it.
 * During a flood it is picked up within a second, because the flood triggers every allowed read.
 */
const READS = 5;
const READS_GROW_EVERY = seconds(1);

interface Known {
  readonly at: EpochMs;
  readonly lookUp: (source: string) => SecretResult;
}

/** A source's signing secrets. */
export type SecretResult =
  | { readonly kind: 'found'; readonly secrets: readonly string[] }
  /** `reason` describes the problem for an operator, and never contains a secret. */
  | { readonly kind: 'none'; readonly reason: string };

export type SigningSecrets = ReturnType<typeof createSigningSecrets>;

export function createSigningSecrets(client: Pick<SecretsManagerClient, 'send'>, secretId: string, clock: Clock) {
  let known: Known | undefined;
  const budget = createTokenBucket(READS, READS_GROW_EVERY, clock);
  let reading: Promise<void> | undefined;

  const readOnce = async (): Promise<void> => {
    const now = clock.now();
    try {
      const { SecretString: text } = await client.send(new GetSecretValueCommand({ SecretId: secretId }));
      known = { at: now, lookUp: decodeSecrets(text) };
    } catch (error) {
      // Only an outage keeps the cached value. Deleting the secret or removing the permission to read it revokes it.
      if (known !== undefined && now - known.at < USABLE_FOR && isOutage(error)) return;
      const reason = `the signing secret could not be read: ${reasonOf(error)}`;
      known = { at: now, lookUp: () => ({ kind: 'none', reason }) };
    }
  };

  return {
    /**
     * Returns a source's secrets from the cache, with the current one first.
     *
     * @param after `mismatch` requests a fresh read because no secret matched. Such reads are rate-limited.
     */
    async secretsOf(source: string, after: 'start' | 'mismatch'): Promise<SecretResult> {
      const now = clock.now();
      const stale = known === undefined || now - known.at >= FRESH_FOR || after === 'mismatch';
      if (reading !== undefined || (stale && budget.spend())) {
        // Concurrent requests share one read.
        reading ??= readOnce().finally(() => {
          reading = undefined;
        });
        await reading;
      }
      return known?.lookUp(source) ?? { kind: 'none', reason: 'the signing secret was not read yet' };
    },
  };
}

const reasonOf = (error: unknown): string =>
  isOncehookError(error) ? error.code : error instanceof Error ? withDenial(error.name, error) : 'no response';

/** `{ "<source>": ["current", "previous"] }`; anything else fails closed. */
export function decodeSecrets(text: string | undefined): (source: string) => SecretResult {
  let all: unknown;
  try {
    all = JSON.parse(text ?? '');
  } catch {
    return () => ({ kind: 'none', reason: 'the signing secret is not JSON' });
  }
  return (source) => {
    const list: unknown =
      typeof all === 'object' && all !== null && Object.hasOwn(all, source) ? Reflect.get(all, source) : undefined;
    if (list === undefined) return { kind: 'none', reason: `the signing secret has no entry for ${source}` };
    if (
      !Array.isArray(list) ||
      list.length === 0 ||
      !list.every((secret) => typeof secret === 'string' && secret.trim() !== '')
    ) {
      return { kind: 'none', reason: `the signing secret's entry for ${source} is not a list of non-empty strings` };
    }
    return { kind: 'found', secrets: list };
  };
}
