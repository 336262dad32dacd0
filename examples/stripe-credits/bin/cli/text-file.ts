import { readFileSync } from 'node:fs';

/**
 * Reads a file as UTF-16 if its byte order mark says so, or else as UTF-8.
 *
 * @throws Error for any other encoding, because replacing its accents could turn two accounts into one.
 */
export function readTextFile(file: string): string {
  const bytes = readFileSync(file);
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  const problem = `${file} is neither UTF-8 text nor UTF-16 with a byte order mark. Save it as UTF-8.`;
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error(problem);
  }
  // UTF-32, and UTF-16 without a mark, can decode without an error, but then contain NUL.
  if (text.includes('\0')) throw new Error(problem);
  return text;
}
