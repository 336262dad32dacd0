import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, relative, resolve } from 'node:path';
import { addToList, quote } from './advise-setting.ts';
import { isCopied } from './copy-files.ts';
import type { BundleJob } from './job.ts';
import { packageAt } from './packages.ts';
import { pathWithin, projectRoot } from './project-root.ts';

/** An error of the load check, which ran in `folder`. `library` is the package in which it was thrown. */
export interface Thrown {
  readonly problem: string;
  readonly folder: string;
  readonly frames: readonly string[];
  readonly library: string | undefined;
}

const WRITES = 'If the code writes to it, use a path in os.tmpdir(), because Lambda can write nowhere else.';

/** Returns the fix if the entry missed a file of the project, as opposed to one of a package or of Lambda. */
export function adviseProjectFile(job: BundleJob, thrown: Thrown): readonly string[] | undefined {
  const { problem, folder, frames, library } = thrown;
  const [, opened] = /(?:ENOENT[^']*|find module (?='(?:[./]|\w:)[^']*\.json'))'(.+?)'(?!\w)/.exec(problem) ?? [];
  if (opened === undefined) return undefined;
  const root = projectRoot(job.entry);
  const sought = relative(folder, resolve(folder, opened.replace(/^\/var\/task\//, '')));
  // In a bundle, the working directory and the folder of every source file are all the function's root.
  const nearSources = [...frames, job.entry].map((frame) => resolve(dirname(frame), sought)).filter(existsSync);
  const isFromCwd = !isAbsolute(opened) && problem.includes('ENOENT');
  if (!isFromCwd && nearSources.some((file) => packageAt(file) !== undefined)) return undefined;
  if (/^\.env\b(?!\.(example|sample|defaults|schema))/.test(basename(sought)))
    return ['Load this file only if it exists. Pass settings in the environment prop, and read keys with secret().'];
  const found = [resolve(root, sought), ...nearSources].filter(existsSync).map((file) => pathWithin(root, file));
  const [path, other] = new Set(found.filter((each) => each && packageAt(each) === undefined));
  if (path === undefined) {
    const [top] = pathWithin(folder, opened)?.split('/') ?? [];
    const isOwn = top && (isCopied(job, top) || library === undefined || job.bundling.nodeModules?.includes(library));
    const absent = `${sought} is not among your own files in ${root}. Correct the path, or copy the file into a folder such as assets, and open it there.`;
    if (isFromCwd) return [absent, WRITES];
    return isOwn
      ? [absent, 'If it belongs to a bundled package, list that in bundling.nodeModules.', WRITES]
      : undefined;
  }
  const isListed = job.bundling.copyFiles?.some((each) => resolve(root, each) === resolve(root, path));
  const usePath = `Open it by its path from the project's root, as in path.resolve(${quote(path)}), after importing path from 'node:path'. If the code computes the end of the path, keep that part. A path that is relative to a source file changes in a bundle.`;
  if (isCopied(job, path)) return [usePath];
  if (isListed)
    return [`${path} is not deployed, because it is empty. Put a file in it whose name has no leading dot.`];
  return [
    `To deploy ${path}, ${addToList(job.bundling, 'copyFiles', path)}. You can also list a whole folder.`,
    ...(other && !isFromCwd ? [`Two files match. If you mean ${other}, open and list that path instead.`] : []),
    ...(resolve(folder, opened) === resolve(folder, path) ? [] : [usePath]),
    `If it holds a key, use secret() instead. ${WRITES}`,
  ];
}
