import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';
import { type PackageName, tarballOf } from './tarball.ts';

/**
 * Writes the project of `cli/init/project` into a folder. Its packages come from where this one came from.
 *
 * @param root The folder of this package.
 * @throws UserError naming what is in the way; nothing was written then.
 */
export function createProject(folder: string, root: string, version: string): void {
  const template = join(root, 'cli/init/project');
  const files = readdirSync(template, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(template, join(entry.parentPath, entry.name)));
  // npm leaves out a file of the name that it has here.
  const targets = new Map(files.map((file) => [join(folder, file.replace(/^gitignore$/, '.gitignore')), file]));

  const inTheWay = [...targets.keys()].flatMap((target) => obstacleOf(target) ?? []);
  if (inTheWay.length > 0) {
    throw new UserError(
      `nothing was written: there is ${[...new Set(inTheWay)].join(', ')} already; name another folder`,
    );
  }
  const specOf = (name: PackageName): string => {
    const tarball = tarballOf(name, root);
    return tarball === undefined ? `^${version}` : `file:${relative(resolve(folder), tarball).replaceAll(sep, '/')}`;
  };
  for (const [target, file] of targets) {
    const text = readFileSync(join(template, file), 'utf8');
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, file === 'package.json' ? ownManifest(text, folder, specOf) : text, { flag: 'wx' });
  }
}

/** The file itself, or one that is where a folder has to be. */
const obstacleOf = (path: string): string | undefined =>
  fileAbove(path) ?? (lstatSync(path, { throwIfNoEntry: false }) === undefined ? undefined : path);

function fileAbove(path: string): string | undefined {
  const folder = dirname(path);
  if (folder === path) return undefined;
  return fileAbove(folder) ?? (existsSync(folder) && !statSync(folder).isDirectory() ? folder : undefined);
}

/** With the name of its folder, as far as npm takes that. */
function ownManifest(text: string, folder: string, specOf: (name: PackageName) => string): string {
  const manifest = JSON.parse(text);
  const name = basename(resolve(folder))
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .replaceAll(/^-+|-+$/g, '');
  manifest.name = name === '' || name === 'oncehook' ? manifest.name : name;
  manifest.dependencies['oncehook'] = specOf('oncehook');
  manifest.devDependencies['oncehook-local'] = specOf('oncehook-local');
  return `${JSON.stringify(manifest, undefined, 2)}\n`;
}
