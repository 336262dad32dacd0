import { type Dirent, globSync } from 'node:fs';
import { join } from 'node:path';

const isGenerated = ({ name }: Dirent): boolean => ['node_modules', 'cdk.out', 'package-lock.json'].includes(name);

/** The files under a folder, except hidden ones and those that tools generate. */
export const listFiles = (folder: string): readonly string[] =>
  globSync('**/*', { cwd: folder, exclude: isGenerated, withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() || isGenerated(entry) ? [] : join(entry.parentPath, entry.name),
  );
