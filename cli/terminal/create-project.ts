import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';
import { TEMPLATES, type TemplateName } from '../init/templates.ts';
import { embeddedEmulator, installedSpec, type PackageName, tarballOf } from './installation.ts';

/** Every template gets these from the basic one. npm would drop a file named `.gitignore` from the package. */
const SHARED_FILES = { '.gitignore': 'gitignore', 'cdk.json': 'cdk.json', 'bin/check-node.cjs': 'bin/check-node.cjs' };

const NOT_COPIED = ['node_modules', 'cdk.out', '.oncehook', 'package-lock.json', 'gitignore'];

/**
 * Writes a template into a folder. The project installs Oncehook from where this copy came from.
 *
 * @param root The folder of this package.
 * @throws UserError listing the files that already exist, before anything is written.
 */
export function createProject(folder: string, root: string, version: string, template: TemplateName = 'basic'): void {
  const source = join(root, TEMPLATES[template].folder);
  const files = new Map(listFiles(source).map((path) => [join(folder, relative(source, path)), path]));
  for (const [name, file] of Object.entries(SHARED_FILES)) {
    files.set(join(folder, name), join(root, TEMPLATES.basic.folder, file));
  }
  const existing = [...new Set([...files.keys()].flatMap((target) => obstacleOf(target) ?? []))];
  if (existing.length > 0) {
    throw new UserError(
      `Nothing was written, because these files exist: ${existing.join(', ')}. Choose another folder.`,
    );
  }

  const isGitInstall = embeddedEmulator(root) !== undefined;
  const fileSpec = (path: string): string => `file:${relative(resolve(folder), path).replaceAll(sep, '/')}`;
  const specOf = (name: PackageName): string | undefined => {
    if (isGitInstall && name === 'oncehook-local') return undefined;
    const tarball = tarballOf(name, root);
    if (tarball !== undefined) return fileSpec(tarball);
    return isGitInstall ? (installedSpec(root) ?? fileSpec(root)) : `^${version}`;
  };
  for (const [target, path] of files) {
    let text = readFileSync(path, 'utf8');
    if (isGitInstall) text = text.replaceAll('oncehook-local/testing', 'oncehook/local/testing');
    if (basename(target) === 'package.json') text = ownManifest(text, folder, specOf);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text, { flag: 'wx' });
  }
}

const listFiles = (folder: string): readonly string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !NOT_COPIED.includes(name))
    .flatMap((entry) => (entry.isDirectory() ? listFiles(join(folder, entry.name)) : join(folder, entry.name)));

/** The file itself, or one that is where a folder has to be. */
const obstacleOf = (path: string): string | undefined =>
  fileAbove(path) ?? (lstatSync(path, { throwIfNoEntry: false }) === undefined ? undefined : path);

function fileAbove(path: string): string | undefined {
  const folder = dirname(path);
  if (folder === path) return undefined;
  return fileAbove(folder) ?? (existsSync(folder) && !statSync(folder).isDirectory() ? folder : undefined);
}

/** With the name of its folder, as far as npm takes that. */
function ownManifest(text: string, folder: string, specOf: (name: PackageName) => string | undefined): string {
  const manifest = JSON.parse(text);
  const name = basename(resolve(folder))
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .replaceAll(/^-+|-+$/g, '');
  manifest.name = name === '' || name === 'oncehook' ? manifest.name : name;
  manifest.scripts.pretest = 'node bin/check-node.cjs';
  const spec = specOf('oncehook') ?? '';
  manifest.dependencies['oncehook'] = spec;
  // A git install is built by its `prepare` script, which npm approves by URL.
  if (!/^(\^|file:)/.test(spec)) manifest.allowScripts = { ...manifest.allowScripts, [spec.replace(/#.*/, '')]: true };
  manifest.devDependencies['oncehook-local'] = specOf('oncehook-local');
  return `${JSON.stringify(manifest, undefined, 2)}\n`;
}
