import { requireTextFile } from '../../lambda/core/encoding/text-file.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { SecretFormat } from '../../lambda/providers/engine/scheme.ts';
import { examineSecret } from '../../lambda/providers/engine/secret-key.ts';
import { describeMistake, describeProblem, hasShape } from '../../lambda/providers/engine/secret-problems.ts';
import { residueOf, trimPasted } from '../base/pasted-text.ts';
import type { Terminal } from '../base/ports.ts';

/** Secrets Manager's limit for one value. */
const MAX_SECRET_BYTES = 64 * 1024;

/**
 * Reads a secret from standard input or a hidden prompt, without a byte order mark or surrounding blank lines. Quotes and
 * whitespace are removed only if `format` shows that they cannot belong to the secret.
 *
 * @param fromPem Converts the text to a secret if it holds a PEM key. Without it, a PEM file is rejected like any text of several lines.
 * @throws UserError unless it is text, and one line or an accepted PEM file.
 */
export async function readSecret(
  terminal: Terminal,
  prompt: string,
  format: SecretFormat | undefined,
  fromPem?: (text: string) => string | undefined,
): Promise<string> {
  const text = terminal.isInteractive
    ? await terminal.askHidden(`${prompt} (not shown): `)
    : requireTextFile('The secret', await terminal.readInput(MAX_SECRET_BYTES));
  const line = text.replaceAll(/^(?:\s*[\r\n])?\uFEFF*|[\r\n]\s*$/g, '');
  const key = fromPem?.(line);
  if (key !== undefined) return key;
  const unquoted = trimPasted(line);
  // Supabase shows its secrets with the signature version in front.
  const candidates = [line, unquoted, unquoted.replace(/^v1,(?=whsec_)/, '')];
  const secret = candidates.find((each) => format !== undefined && fits(format, each)) ?? line;
  // With TERM=dumb, Backspace arrives as a character.
  if (/\p{Cc}/u.test(secret)) {
    throw new UserError('The secret contains a line break or another control character. Provide a single line.');
  }
  if (secret !== line)
    terminal.note(`note: Removed ${secret === unquoted ? residueOf(line) : 'the prefix "v1,"'} from the secret.`);
  return secret;
}

const fits = (format: SecretFormat, secret: string): boolean =>
  examineSecret(format, secret) === 'usable' && hasShape(format, secret);

/**
 * Rejects a secret that is unusable or, unless `isVerbatim`, probably a mistake.
 *
 * @throws UserError that names the cause and never the secret.
 */
export function requireUsable(format: SecretFormat, secret: string, isVerbatim: boolean): void {
  const problem = describeProblem(format, secret);
  if (problem !== undefined) throw new UserError(`The secret ${problem}. Nothing was changed.`);
  const mistake = isVerbatim ? undefined : describeMistake(format, secret);
  if (mistake !== undefined) throw probableMistake(mistake);
}

/** @param mistake Completes "The secret …". */
export const probableMistake = (mistake: string): UserError =>
  new UserError(`The secret ${mistake}. Nothing was changed. Correct it, or add --verbatim if it is right.`);
