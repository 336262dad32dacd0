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
 * @throws UserError if the folder has the manifest of another tool or stack, or cannot be written.
 */
export function writePackage(folder: string, files: ReadonlyMap<string, Uint8Array>): void {
  const manifest = join(folder, MANIFEST_FILE);
  if (existsSync(manifest)) requireSameStack(manifest, JSON.parse(new TextDecoder().decode(files.get(MANIFEST_FILE))));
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

/** Whoever deploys from the folder expects the stack that it already holds. */
function requireSameStack(file: string, manifest: unknown): void {
  const earlier = readJson(file);
  if (!('stackPolicy' in recordOf(earlier))) {
    throw new UserError(`${file} is not the manifest of a package. Choose another folder with --out.`);
  }
  const [held, wanted] = [earlier, manifest]
    .map(recordOf)
    .map(({ stack, account, region }) => `${stack} (account ${account ?? 'any'}, Region ${region ?? 'any'})`);
  if (held !== wanted) {
    throw new UserError(
      `The folder holds a package of ${held}, but this one is for ${wanted}. Choose another folder with --out, or delete ${file} to replace it.`,
    );
  }
}
