import { createRequire } from 'node:module';
import { UserError } from '../../lambda/core/user-error.ts';

/**
 * The app's own esbuild: `tsx`, which `cdk init` installs, brings it. As a dependency of ours it would be 11 MB more.
 *
 * @param places files from which it is looked for, as a `require` in them would.
 * @throws UserError saying how to get it.
 */
export function requireEsbuild(places: readonly string[]): typeof import('esbuild') {
  for (const place of places) {
    try {
      return createRequire(place)('esbuild');
    } catch {
      // The next place may have it.
    }
  }
  throw new UserError('there is no esbuild, which joins the functions: npm install --save-dev esbuild');
}
