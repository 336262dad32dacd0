import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';

/** Deletes the comment that esbuild writes above each module of an unminified bundle. It names a file that no package has. */
export function stripPathComments({ inputs, outputs }: Metafile, root: string): void {
  for (const file of Object.keys(outputs).map((output) => join(root, output))) {
    const text = readFileSync(file, 'utf8');
    const stripped = text.replaceAll(/^\/\/ (\S+)\n/gm, (line, path) => (Object.hasOwn(inputs, path) ? '' : line));
    writeFileSync(file, stripped);
  }
}
