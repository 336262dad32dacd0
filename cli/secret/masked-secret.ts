import { createHash } from 'node:crypto';
import type { SecretFormat } from '../../lambda/providers/engine/scheme.ts';
import { describeMistake, describeProblem } from '../../lambda/providers/engine/secret-problems.ts';

/**
 * The details of a secret that are safe to print: enough to tell two secrets apart, but not to recover one. The hash
 * prefix can confirm a guess, so the mask does not protect a secret that is weak enough to be guessed.
 */
export interface MaskedSecret {
  /** Counts from 1. */
  readonly index: number;
  readonly role: 'current' | 'previous';
  readonly characters: number;
  /** The last four characters. Omitted for a short secret, of which they would reveal too much, and for a PEM key. */
  readonly endsWith: string | undefined;
  /** First 8 hex digits of the SHA-256 of its text. */
  readonly sha256: string;
  /** Why the secret is unusable or probably wrong. */
  readonly problem: string | undefined;
}

/** The minimum length at which the last four characters are shown. At least 28 others stay hidden. */
const LONG_CHARACTERS = 32;

/** @param format Absent for a source that is no longer declared, whose secrets are then not validated. */
export function maskSecrets(secrets: readonly string[], format: SecretFormat | undefined): readonly MaskedSecret[] {
  return secrets.map((secret, position) => ({
    index: position + 1,
    role: position === 0 ? 'current' : 'previous',
    characters: secret.length,
    endsWith: secret.length >= LONG_CHARACTERS && !secret.includes('\n-----END ') ? secret.slice(-4) : undefined,
    sha256: createHash('sha256').update(secret).digest('hex').slice(0, 8),
    problem: format === undefined ? undefined : (describeProblem(format, secret) ?? describeMistake(format, secret)),
  }));
}

export function formatMasked({ index, role, characters, endsWith, sha256, problem }: MaskedSecret): string {
  const end = endsWith === undefined ? '' : `, ends with ${endsWith}`;
  const trouble = problem === undefined ? '' : `, ${problem}`;
  return `${index}  ${role.padEnd(8)}  ${characters} characters${end}, sha256 ${sha256}…${trouble}`;
}
