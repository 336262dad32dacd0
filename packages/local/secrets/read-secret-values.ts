import { readFileSync } from 'node:fs';
import { UserError } from '../../../lambda/core/user-error.ts';
import { recordOf } from '../template/template.ts';

/**
 * Reads what secrets are here, by their keys. A value that is no text is kept as its JSON, as Secrets Manager has it.
 *
 * @throws UserError that says nothing of what is in the file.
 */
export function readSecretValues(file: string): Readonly<Record<string, string>> {
  let content: unknown;
  try {
    content = JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    throw new UserError(`${file} cannot be read: expected JSON such as {"mail": "…"}`);
  }
  return Object.fromEntries(
    Object.entries(recordOf(content)).map(([key, value]) => [
      key,
      typeof value === 'string' ? value : JSON.stringify(value),
    ]),
  );
}
