import { assertNever } from '../../lambda/core/assert-never.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { SecretFormat } from '../../lambda/providers/engine/scheme.ts';
import { examineSecret } from '../../lambda/providers/engine/secret-key.ts';
import type { Terminal } from '../context.ts';

/**
 * Takes a secret from standard input, or from a person without showing it. One line break at the end is
 * not part of it; everything else is.
 *
 * @param what It is called so when it is asked for.
 * @throws UserError when it is no text of one line, or has control characters.
 */
export async function readSecret(terminal: Terminal, what: string): Promise<string> {
  const text = terminal.isInteractive
    ? await terminal.askHidden(`${what} (not shown): `)
    : decode(await terminal.readInput());
  const secret = text.replace(/\r?\n$/, '');
  // A terminal with TERM=dumb takes Backspace for a character.
  if (/\p{Cc}/u.test(secret)) {
    throw new UserError('the secret has a line break or another control character in it: give one plain line');
  }
  return secret;
}

/**
 * Refuses what no delivery could be verified with, or what is easily guessed.
 *
 * @throws UserError that says nothing of the secret.
 */
export function requireUsable(format: SecretFormat, secret: string): void {
  const problem = describeProblem(format, secret);
  if (problem !== undefined) throw new UserError(`the secret ${problem}, so nothing was changed`);
}

/** What is wrong with a secret, in words that follow its name; `undefined` when nothing is. */
export function describeProblem(format: SecretFormat, secret: string): string | undefined {
  const verdict = examineSecret(format, secret);
  switch (verdict) {
    case 'usable':
      return undefined;
    case 'empty':
      return 'is empty';
    case 'undecodable':
      if (format.publicKey !== undefined) return `is no ${PUBLIC_KEYS[format.publicKey]} in ${format.encoding}`;
      return `is not ${ENCODINGS[format.encoding]}${format.stripPrefix === undefined ? '' : ` after ${format.stripPrefix}`}`;
    case 'too_short':
      return `is shorter than ${format.minKeyBytes} bytes`;
    default:
      return assertNever(verdict);
  }
}

const PUBLIC_KEYS = { ed25519: 'Ed25519 public key of 32 bytes', 'ecdsa-p256': 'P-256 public key as SPKI' } as const;

const ENCODINGS = { utf8: 'well-formed text', base64: 'base64 with its padding', hex: 'hex' } as const;

function decode(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new UserError('the secret is not UTF-8 text');
  }
}
