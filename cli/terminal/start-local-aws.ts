import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UserError } from '../../lambda/core/user-error.ts';
import { tarballOf } from './tarball.ts';

/**
 * Becomes local AWS: the program `oncehook-local` of the project. It is for development, so that the package that goes into
 * production does without it.
 *
 * @param root The folder of this package.
 * @throws UserError with the command that installs it.
 */
export async function startLocalAws(project: string, options: readonly string[], root: string): Promise<void> {
  let program: string;
  try {
    program = createRequire(join(project, 'package.json')).resolve('oncehook-local');
  } catch {
    const spec = tarballOf('oncehook-local', root) ?? 'oncehook-local';
    throw new UserError(`this needs one more package: npm install --save-dev ${spec}`);
  }
  process.chdir(project);
  process.argv = [process.execPath, program, ...options];
  await import(pathToFileURL(program).href);
}
