/** `bundling.copyFiles`. Each file is read once, so the load check, the release and every function get the same bytes. */
import { mkdirSync, readdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { memberAt } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { ON_DEMAND_IMPORT } from './functions.ts';
import type { BundleJob, CopiedFile } from './job.ts';
import { pathWithin, projectRoot } from './project-root.ts';

/** The limit of an unzipped function. @see https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html */
const MAX_BYTES = 250 * 2 ** 20;

/** The bundle, its source map, and the two names that Lambda's runtime client tries before `index.mjs`. */
const INDEX = /^index(\.js|\.mjs|\.mjs\.map)?$/;
const NAME_TAKEN = 'has a reserved name. Copy it into a folder such as assets, and use that path.';
const LOOP = 'is a loop of links. Remove the link.';

const refusal = (path: string, problem: string): UserError => new UserError(`bundling.copyFiles: '${path}' ${problem}`);

/** Reads the listed files and folders, sorted by path. @throws UserError with a path that cannot be deployed. */
export function readCopiedFiles({ entry, outdir, bundling: { copyFiles = [] } }: BundleJob): readonly CopiedFile[] {
  const root = projectRoot(entry);
  const files = new Map<string, CopiedFile>();
  let totalBytes = 0;

  function visit(path: string, parents: readonly string[]): void {
    try {
      const real = realpathSync(join(root, path));
      const stats = statSync(real);
      if (stats.isDirectory()) {
        if (parents.some((parent) => pathWithin(real, parent) !== undefined)) throw refusal(path, LOOP);
        if (pathWithin(real, outdir) !== undefined)
          throw refusal(path, "contains the CDK's output. List only the files and folders that your code reads.");
        for (const name of readdirSync(real)) if (!name.startsWith('.')) visit(`${path}/${name}`, [...parents, real]);
      } else if (!files.has(path)) {
        if (!stats.isFile()) throw refusal(path, 'is neither a file nor a folder. Move it, or list fewer paths.');
        totalBytes += stats.size;
        if (totalBytes > MAX_BYTES)
          throw refusal(path, "takes the files over Lambda's 250 MB. List fewer files, and read large ones from S3.");
        files.set(path, { path, bytes: readFileSync(real), mode: stats.mode & 0o100 ? 0o755 : 0o644 });
      }
    } catch (error) {
      throw error instanceof UserError ? error : refusal(path, describeUnreadable(memberAt(error, 'code'), root));
    }
  }

  for (const listed of copyFiles) visit(checkListed(listed, root), []);
  return [...files.values()].sort((one, other) => (one.path < other.path ? -1 : 1));
}

function checkListed(listed: string, root: string): string {
  const path = pathWithin(root, resolve(root, listed));
  if (path === undefined)
    throw refusal(
      listed,
      `is outside the project, ${root}. List a path from that folder, without a leading slash. Move or link it there if necessary.`,
    );
  if (path === '') throw refusal(listed, 'is the whole project. List only the files and folders that your code reads.');
  // On macOS and Windows, names that differ only in case are the same file.
  const [name = ''] = path.toLowerCase().split('/');
  if (name === 'node_modules') throw refusal(listed, `${NAME_TAKEN} A whole package belongs in bundling.nodeModules.`);
  if (INDEX.test(name) || ON_DEMAND_IMPORT.test(`./${name}`)) throw refusal(listed, NAME_TAKEN);
  return path;
}

function describeUnreadable(code: unknown, root: string): string {
  if (code === 'ELOOP') return LOOP;
  return code === 'ENOENT' || code === 'ENOTDIR'
    ? `does not exist in ${root}, or is a broken link. Create it, or list an existing path from that folder, without wildcards.`
    : `cannot be read (${code}). Check its permissions.`;
}

/** Whether `path` is a copied file, or a folder that contains one. */
export const isCopied = ({ files = [] }: Pick<BundleJob, 'files'>, path: string): boolean =>
  files.some((file) => `${file.path}/`.startsWith(`${path}/`));

/** Writes the files beside a bundle. @throws UserError if the bundle has one of their paths, as from the `file` loader. */
export function writeCopiedFiles(files: readonly CopiedFile[], folder: string): void {
  for (const { path, bytes, mode } of files) {
    try {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), bytes, { mode, flag: 'wx' });
    } catch (error) {
      throw memberAt(error, 'code') === 'EEXIST' ? refusal(path, NAME_TAKEN) : error;
    }
  }
}
