import { UserError } from '../user-error.ts';

/**
 * Decodes a user's file as UTF-16 if its byte order mark says so, as Windows PowerShell's `>` writes it, or else as
 * UTF-8. The mark is removed.
 *
 * @returns `undefined` if the bytes are not text in that encoding. Replacing a character could make two IDs equal.
 */
export function decodeTextFile(bytes: Uint8Array): string | undefined {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[Buffer.from(bytes.subarray(0, 2)).toString('hex')];
  try {
    const text = new TextDecoder(encoding ?? 'utf-8', { fatal: true }).decode(bytes);
    // UTF-32, and UTF-16 without a mark, can decode without an error, but then contain NUL.
    return text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}

/**
 * Like {@link decodeTextFile}, for a file that must be text.
 *
 * @param subject Starts the error message, such as "The secret".
 * @throws UserError that names the encoding as the cause, and never quotes the file.
 */
export function requireTextFile(subject: string, bytes: Uint8Array): string {
  const text = decodeTextFile(bytes);
  if (text !== undefined) return text;
  throw new UserError(`${subject} is neither UTF-8 text nor UTF-16 with a byte order mark. Save it as UTF-8.`);
}

/** Describes a `JSON.parse` error without the excerpt that it may quote. Completes "The file is …". */
export function describeJsonError(error: unknown): string {
  const place = /\((line \d+ column \d+)\)$|at (position \d+)$/.exec(String(error));
  if (place !== null) return `not valid JSON at ${place[1] ?? place[2]}`;
  return String(error).endsWith('end of JSON input')
    ? 'not valid JSON (empty or truncated)'
    : 'not valid JSON (unquoted text, a comment or a stray comma)';
}
