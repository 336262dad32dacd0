import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const GENERATED = ['node_modules', 'cdk.out', '.oncehook', 'package-lock.json', '.DS_Store'];

/**
 * The files under a folder, except those that tools generate. A recursive `readdirSync` cannot skip a folder, so it would
 * read all of `node_modules`.
 */
export const listFiles = (folder: string): readonly string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !GENERATED.includes(name))
    .flatMap((entry) => (entry.isDirectory() ? listFiles(join(folder, entry.name)) : join(folder, entry.name)));
