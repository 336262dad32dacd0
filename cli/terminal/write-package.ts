import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { recordOf } from '../base/json-values.ts';
import { MANIFEST_FILE } from '../base/synthesized-app.ts';
import { readJson } from './read-json.ts';

/**
 * Writes files in the given order, and deletes none. Each appears whole or not at all, because its name promises its
 * content.
 *
 * @throws UserError if the folder has another tool's manifest, or cannot be written.
 */
export function writePackage(folder: string, files: ReadonlyMap<string, Uint8Array>): void {
  const manifest = join(folder, MANIFEST_FILE);
  if (existsSync(manifest) && !('stackPolicy' in recordOf(readJson(manifest)))) {
    throw new UserError(`${manifest} is not the manifest of a package. Choose another folder with --out.`);
  }
  try {
    mkdirSync(folder, { recursive: true });
    for (const [name, bytes] of files) {
      const file = join(folder, name);
      writeFileSync(`${file}.tmp`, bytes);
      renameSync(`${file}.tmp`, file);
    }
  } catch (error) {
    throw new UserError(`Cannot write to ${folder}: ${oneLine(error)}`);
  }
}
