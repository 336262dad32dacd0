import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import type { BundleJob } from './job.ts';
import { findUp } from './packages.ts';
import { projectRoot } from './project-root.ts';

const MAX_NAMES = 3;

/**
 * Returns a notice if git ignores a file in a listed folder, such as `config/local.json`, which often holds one machine's
 * keys. A folder that git ignores as a whole is generated, and a file that is listed by name is deliberate.
 */
export function describeIgnoredFiles({ entry, files = [], bundling }: BundleJob): readonly string[] {
  const root = projectRoot(entry);
  const listed = new Set(bundling.copyFiles?.map((path) => resolve(root, path)));
  const inFolders = files.map(({ path }) => path).filter((path) => !listed.has(resolve(root, path)));
  if (inFolders.length === 0 || findUp('.git', root) === undefined) return [];
  const ignored = ignoredIn(root);
  const names = inFolders.filter((path) => ignored.has(path));
  if (names.length === 0) return [];
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return [
    `bundling.copyFiles deploys ${names.slice(0, MAX_NAMES).join(', ')}${more}, which git ignores. If such a file is only for this machine, list the other files instead of their folder.`,
  ];
}

/** The ignored paths in `cwd`, without the files of ignored folders. It is empty if git is missing or fails. */
function ignoredIn(cwd: string): ReadonlySet<string> {
  const command = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory'];
  // A repository's file monitor is a program, which git would start.
  const git = spawnSync('git', ['-c', 'core.fsmonitor=', ...command], { cwd, encoding: 'utf8', maxBuffer: Infinity });
  return new Set(git.status === 0 ? git.stdout.split('\0') : []);
}
