import { globSync } from 'node:fs';
import { join } from 'node:path';

const GENERATED = ['**/{node_modules,cdk.out,package-lock.json}'];

/** The files under a folder, except hidden ones and those that tools generate. */
export const listFiles = (folder: string): readonly string[] =>
  globSync('**/*', { cwd: folder, exclude: GENERATED, withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [] : join(entry.parentPath, entry.name),
  );
