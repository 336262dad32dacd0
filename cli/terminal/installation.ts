/** How this copy of Oncehook was installed. In each function, `root` is the folder of the `oncehook` package. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { valueAt } from '../../lambda/core/unknown-value.ts';
import { readJson } from './read-json.ts';

export type PackageName = 'oncehook' | 'oncehook-local' | 'oncehook-postgres';

/** The emulator's executable, in a git install. Other installs get it from the `oncehook-local` package. */
export function embeddedEmulator(root: string): string | undefined {
  const program = join(root, 'local/oncehook-local.cjs');
  return existsSync(program) ? program : undefined;
}

/** The emulator's executable for a project, or `undefined` if it is not installed. */
export function findEmulator(project: string, root: string): string | undefined {
  try {
    return embeddedEmulator(root) ?? createRequire(join(project, 'package.json')).resolve('oncehook-local');
  } catch {
    return undefined;
  }
}

/** The command that installs the emulator. */
export const installEmulator = (root: string): string =>
  `npm install --save-dev ${tarballOf('oncehook-local', root) ?? './path/to/oncehook-local-VERSION.tgz'}`;

/** The version range, git URL or file under which the installing project lists Oncehook. */
function installedSpec(root: string): string | undefined {
  const manifest = resolve(root, '../../package.json');
  if (basename(dirname(root)) !== 'node_modules' || !existsSync(manifest)) return undefined;
  const content = readJson(manifest);
  const spec = valueAt(content, ['dependencies', 'oncehook']) ?? valueAt(content, ['devDependencies', 'oncehook']);
  return typeof spec === 'string' ? spec : undefined;
}

/** The path of a package's tarball, if Oncehook was installed from one. The tarballs share a folder. */
export function tarballOf(name: PackageName, root: string): string | undefined {
  const [, file] = /^file:(.*\.tgz)$/.exec(installedSpec(root) ?? '') ?? [];
  if (file === undefined) return undefined;
  const ours = resolve(root, '../..', file);
  if (name === 'oncehook') return ours;
  return /^oncehook/.test(basename(ours)) ? join(dirname(ours), basename(ours).replace(/^oncehook/, name)) : undefined;
}
