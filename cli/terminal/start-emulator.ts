import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UserError } from '../../lambda/core/user-error.ts';
import { embeddedEmulator, tarballOf } from './installation.ts';

/**
 * Runs the local emulator in this process. It is a separate package, so that production installs can omit it.
 *
 * @param root The folder of this package.
 * @throws UserError with the command that installs it.
 */
export async function startEmulator(project: string, options: readonly string[], root: string): Promise<void> {
  let program: string;
  try {
    program = embeddedEmulator(root) ?? createRequire(join(project, 'package.json')).resolve('oncehook-local');
  } catch {
    const tarball = tarballOf('oncehook-local', root) ?? './path/to/oncehook-local-VERSION.tgz';
    throw new UserError(`The local emulator is not installed. Run: npm install --save-dev ${tarball}`);
  }
  process.chdir(project);
  process.argv = [process.execPath, program, ...options];
  await import(pathToFileURL(program).href);
}
