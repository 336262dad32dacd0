import { readFileSync } from 'node:fs';
import { requireTextFile } from '../../lambda/core/encoding/text-file.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';

/**
 * Reads a JSON file that another tool owns, and which may therefore be invalid or partly written.
 *
 * @param onValue A reviver, as for `JSON.parse`.
 * @throws UserError with a one-line message.
 */
export function readJson(file: string, onValue?: (key: string, value: unknown) => unknown): unknown {
  try {
    return JSON.parse(requireTextFile('The file', readFileSync(file)), onValue);
  } catch (error) {
    throw new UserError(`Cannot read ${file}: ${oneLine(error)}`);
  }
}
