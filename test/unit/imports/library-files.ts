import { globSync } from 'node:fs';
import { isOwnerFile } from '../../support/owner-files.ts';

/** Returns the files that need a row in the import table. */
export const filesNeedingRows = (root: string): readonly string[] =>
  globSync(
    ['{bin,cli,lambda,lib}/**/*.{ts,tsx}', '{test,packages/local}/**/*.{ts,tsx,mts,js,mjs,cjs}'],
    // Besides installed and generated code, these are templates of users' projects, and recordings.
    { cwd: root, exclude: ['**/{node_modules,generated,dist}', 'cli/init/{forward,provider}', 'test/compat/fixtures'] },
  ).filter((file) => !isOwnerFile(file));

/** Returns the scripts and the reference generator, which may import anything except the owner's files. */
export const scriptFiles = (root: string): readonly string[] =>
  globSync('{scripts,packages/reference}/**/*.{ts,cjs}', { cwd: root, exclude: ['**/node_modules'] });
