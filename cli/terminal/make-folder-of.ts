import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/**
 * Creates a file's parent folder. `.oncehook` also gets a `.gitignore`, so that it is never committed to the user's
 * project.
 */
export function makeFolderOf(file: string): void {
  const folder = dirname(file);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (basename(folder) === '.oncehook') writeFileSync(join(folder, '.gitignore'), '*\n');
}
