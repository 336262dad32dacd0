/** Describes what is wrong with a secret. No result quotes it. */
import { assertNever } from '../../core/assert-never.ts';
import { ASSIGNMENT, describeClearMistake } from '../../core/pasted-value.ts';
import type { SecretFormat } from './scheme.ts';
import { examineSecret } from './secret-key.ts';

/** What remains of a key that is pasted at a prompt, which reads one line. */
export const FIRST_PEM_LINE = /^-----BEGIN [A-Z0-9 ]+-----$/;

/** Whether a secret looks like those that its provider issues. */
export const hasShape = ({ shape }: SecretFormat, secret: string): boolean =>
  shape === undefined || new RegExp(shape.pattern).test(secret);

/** Why a usable secret is weak, or probably not the provider's. Completes "The secret …". */
export function describeMistake(format: SecretFormat, secret: string): string | undefined {
  if (FIRST_PEM_LINE.test(secret))
    return 'is only the first line of a PEM key, which must come from standard input (< key.pem)';
  const mistake = describeClearMistake(secret);
  if (mistake !== undefined) return mistake;
  if (examineSecret(format, secret) === 'too_short') return `is shorter than ${format.minKeyBytes} bytes`;
  return hasShape(format, secret) ? undefined : `has the wrong format: expected ${format.shape?.description}`;
}

/** Why a secret cannot verify signatures. Completes "The secret …". */
export function describeProblem(format: SecretFormat, secret: string): string | undefined {
  const verdict = examineSecret(format, secret);
  switch (verdict) {
    case 'usable':
    case 'too_short':
      return undefined;
    case 'empty':
      return 'is empty';
    case 'undecodable':
      if (secret.startsWith('v1,')) return 'starts with "v1,", which is not part of it';
      if (ASSIGNMENT.test(secret)) return 'looks like a variable assignment (NAME=value)';
      if (format.publicKey !== undefined)
        return `is not a valid ${PUBLIC_KEYS[format.publicKey]} in ${format.encoding}`;
      return `is not ${ENCODINGS[format.encoding]}${format.stripPrefix === undefined ? '' : ` after ${format.stripPrefix}`}`;
    default:
      return assertNever(verdict);
  }
}

const PUBLIC_KEYS = { ed25519: 'Ed25519 public key of 32 bytes', 'ecdsa-p256': 'P-256 public key as SPKI' } as const;

const ENCODINGS = { utf8: 'well-formed text', base64: 'padded base64', hex: 'hex' } as const;
