import { chmodSync, copyFileSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { RELEASE_VARIABLE } from '../../lambda/environment.ts';
import { writeCopiedFiles } from './copy-files.ts';
import { ON_DEMAND_IMPORT } from './functions.ts';
import type { BundleJob } from './job.ts';
import type { Built } from './run-esbuild.ts';

/** Writes one bundle to `folder` as `index.mjs`, with its source map, the files that it refers to, and the job's. */
export function writeFunction(
  job: BundleJob,
  { outputFiles, metafile }: Built,
  name: string,
  folder: string,
  release?: string,
): void {
  const outputs = new Map(outputFiles.map((file) => [relative('.', file.path).replaceAll('\\', '/'), file]));
  const write = (file: string, content: string | Uint8Array): void => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), content);
  };

  // A user's banner may begin with a hashbang, which is valid only at the start of the file.
  const code = outputs.get(`${name}.mjs`)?.text.replace(/^#!/, '//');
  const map = outputs.get(`${name}.mjs.map`);
  const mapLink = map === undefined ? '' : '//# sourceMappingURL=index.mjs.map\n';
  write('index.mjs', `${pinRelease(release)}${code}${listExecutables(job)}${mapLink}`);
  if (map !== undefined) write('index.mjs.map', relocate(job, map.text));

  for (const { path } of metafile.outputs[`${name}.mjs`]?.imports ?? []) {
    const asset = outputs.get(path);
    if (asset !== undefined) write(path, asset.contents);
    if (ON_DEMAND_IMPORT.test(path)) copyFileSync(join(job.runtime, path), join(folder, path));
  }
  writeCopiedFiles(job.files ?? [], folder);
}

/**
 * Lets everyone read a function's files, whatever the umask. Lambda runs as another user, and the CDK's archive keeps the
 * modes.
 *
 * @see https://repost.aws/knowledge-center/lambda-deployment-package-errors
 */
export function makeReadable(folder: string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const stats = lstatSync(join(folder, name));
    if (!stats.isSymbolicLink()) chmodSync(join(folder, name), stats.mode & 0o100 ? 0o755 : 0o644);
  }
}

/**
 * Returns a statement that overwrites the release variable. CloudFormation updates a function's variables before its
 * code, so the old code would otherwise record the new release. It shares the banner's line, which keeps the source map
 * valid. A function without the variable still records no release, because `events replay` could not tell that it is
 * the deployed one.
 *
 * @see https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-lambda-function.html
 */
const pinRelease = (release: string | undefined): string =>
  release === undefined ? '' : `globalThis.process.env.${RELEASE_VARIABLE}&&=${JSON.stringify(release)};`;

/** The CDK's asset hash ignores modes, so these comments change it after `chmod +x`, even if `release` is set. */
const listExecutables = ({ files = [] }: BundleJob): string =>
  files.map(({ path, mode }) => (mode & 0o100 ? `// Executable: ${encodeURI(path)}\n` : '')).join('');

/**
 * Rewrites a source map so that Oncehook's runtime files appear under `node_modules`, wherever they are installed. For
 * functions that run on this machine, it also sets `sourceRoot`, so that debuggers find the sources.
 */
function relocate({ runtime, target }: BundleJob, text: string): string {
  const map: { readonly sources: readonly string[] } = JSON.parse(text);
  return JSON.stringify({
    ...map,
    ...(target === 'host' && { sourceRoot: pathToFileURL('./').href }),
    sources: map.sources.map((source) =>
      dirname(resolve(source)) === runtime ? `node_modules/oncehook/dist/runtime/${basename(source)}` : source,
    ),
  });
}
