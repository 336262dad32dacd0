import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { describeJsonError, requireTextFile } from '../../../../lambda/core/encoding/text-file.ts';
import { isRecord } from '../../../../lambda/core/unknown-value.ts';
import { oneLine, UserError } from '../../../../lambda/core/user-error.ts';

/** The maximum size of the secrets file, enough for 16 secrets of the largest size that Secrets Manager allows. */
const MAX_BYTES = 1024 * 1024;

/** The file that `oncehook start` reads without `--secrets`, if it exists. */
export const DEFAULT_SECRETS_FILE = '.oncehook/secrets.json';

const EXPECTED = 'expected JSON such as {"mail": "…"}';

/** An unquoted secret keeps its text, which a JavaScript number would round. */
const keepNumbers = (key: string, value: unknown, context?: { readonly source: string }): unknown =>
  typeof value === 'number' && key !== '' && context !== undefined ? JSON.rawJSON(context.source) : value;

/**
 * Reads the `--secrets` file. A value that is not a string becomes JSON text, as in Secrets Manager.
 *
 * @throws UserError that names the cause and never quotes the file.
 */
export function readSecretValues(file: string): Readonly<Record<string, string>> {
  let content: unknown;
  try {
    content = JSON.parse(requireTextFile('it', readBytes(file)), keepNumbers);
  } catch (error) {
    const cause = error instanceof SyntaxError ? `it is ${describeJsonError(error)}; ${EXPECTED}` : oneLine(error);
    throw new UserError(`${file} cannot be read: ${cause}`);
  }
  if (!isRecord(content)) throw new UserError(`${file} cannot be read: ${EXPECTED}`);
  return Object.fromEntries(
    Object.entries(content).map(([key, value]) => [key, typeof value === 'string' ? value : JSON.stringify(value)]),
  );
}

/**
 * Reads the default file, without the empty placeholders that `init` writes. An unreadable file is only a warning,
 * because the user did not ask for it.
 */
export function readDefaultSecretValues(
  warn: (text: string) => void,
  file: string = DEFAULT_SECRETS_FILE,
): Readonly<Record<string, string>> | undefined {
  if (!existsSync(file)) return undefined;
  try {
    return Object.fromEntries(Object.entries(readSecretValues(file)).filter(([, value]) => value !== ''));
  } catch (error) {
    warn(`${oneLine(error).replace(/\.$/, '')}. Starting without its secrets.`);
    return undefined;
  }
}

/** Reads a file of at most `MAX_BYTES`. The size is checked while reading, because the file may be a pipe. */
function readBytes(file: string): Uint8Array {
  const bytes = Buffer.alloc(MAX_BYTES + 1);
  const descriptor = openSync(file, 'r');
  try {
    for (let offset = 0; offset <= MAX_BYTES;) {
      const count = readSync(descriptor, bytes, { offset });
      if (count === 0) return bytes.subarray(0, offset);
      offset += count;
    }
    throw new RangeError('it is larger than 1 MiB');
  } finally {
    closeSync(descriptor);
  }
}
