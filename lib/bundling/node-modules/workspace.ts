/** Reads the package manager's settings, which a monorepo spreads over the folders from its root down to the entry. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';

/**
 * The files that mark where packages were installed. Those of the second list count only without any of the first,
 * because a member of a workspace can have them too.
 */
const ROOT_FILES = [
  ['node_modules/.package-lock.json', 'pnpm-workspace.yaml', 'yarn.lock', 'bun.lock', 'bun.lockb'],
  ['package-lock.json', 'pnpm-lock.yaml'],
];

const foldersDownTo = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [...foldersDownTo(dirname(folder)), folder];

/** The folders from the workspace's root down to `folder`. */
export function workspaceFolders(folder: string): readonly string[] {
  const folders = foldersDownTo(folder);
  const root = ROOT_FILES.map((files) =>
    folders.findLastIndex((each) => files.some((file) => existsSync(join(each, file)))),
  ).find((index) => index !== -1);
  return folders.slice(root);
}

export const readIfExists = (file: string | undefined): string =>
  file !== undefined && existsSync(file) ? readFileSync(file, 'utf8') : '';

/** Returns a test of whether a real path is in a `node_modules` folder, which may be a link to one of another name. */
export function findInstalled(folders: readonly string[]): (path: string) => boolean {
  const targets = folders
    .map((folder) => join(folder, 'node_modules'))
    .filter(existsSync)
    .map((modules) => `${realpathSync(modules)}${sep}`);
  return (path) => path.split(sep).includes('node_modules') || targets.some((target) => path.startsWith(target));
}

/** Returns a test of whether the project patches a package, with `patch-package` or with its package manager. */
export function findPatches(folders: readonly string[]): (name: string) => boolean {
  const settings = folders
    .flatMap((folder) => ['package.json', 'pnpm-workspace.yaml'].map((file) => readIfExists(join(folder, file))))
    .join('\n');
  const patchFolder = /--patch-dir[= ](?:\\"|')?([\w./-]+)/.exec(settings)?.[1] ?? 'patches';
  const files = folders
    .map((folder) => join(resolve(folder, patchFolder), '/'))
    .filter(existsSync)
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }));
  return (name) => {
    const pattern = RegExp.escape(name);
    // A key of `patchedDependencies`, or Yarn's `patch:` protocol.
    const setting = new RegExp(
      `[\\s"']${pattern}(@[^:"']*)?["']?\\s*:\\s*["']?[^\\s"']+\\.(patch|diff)\\b|patch:${pattern}@`,
    );
    // `patch-package` names a file `@scope+name+1.0.0.patch`, and begins it with `parent++` for a nested package.
    const file = new RegExp(`(^|/|\\+\\+)${RegExp.escape(name.replace('/', '+'))}\\+\\d`);
    return setting.test(settings) || files.some((each) => file.test(each));
  };
}
