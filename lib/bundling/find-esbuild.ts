import { createRequire } from 'node:module';
import { UserError } from '../../lambda/core/user-error.ts';

/**
 * Returns the path of the app's esbuild, which `cdk init` installs through `tsx`. As a dependency it would add 11 MB.
 *
 * @param importers Files to resolve it from, in order.
 */
export function findEsbuild(importers: readonly string[]): string {
  for (const importer of importers) {
    try {
      return createRequire(importer).resolve('esbuild');
    } catch {
      // Try the next importer.
    }
  }
  throw new UserError('esbuild is required to bundle handlers. Run: npm install --save-dev esbuild');
}
