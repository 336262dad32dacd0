/**
 * Builds the Lambda code in `dist/runtime`, which the construct bundles with the user's entry: `node scripts/build.ts`.
 * Every synthesis runs this script first, so it rebuilds only when an input file has changed.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';

const FOLDER = 'dist/runtime';
/** Records the last build's input files and the hash of their contents. */
const BUILD_RECORD = 'dist/runtime.json';

interface BuildRecord {
  readonly files: readonly string[];
  readonly hash: string;
}

function hashOf(files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(existsSync(file) ? readFileSync(file) : 'gone');
  return hash.digest('hex');
}

function isCurrent(): boolean {
  if (!existsSync(FOLDER) || !existsSync(BUILD_RECORD)) return false;
  const { files, hash }: BuildRecord = JSON.parse(readFileSync(BUILD_RECORD, 'utf8'));
  return hashOf(files) === hash;
}

if (!isCurrent()) {
  rmSync(BUILD_RECORD, { force: true });
  const begunAtMs = Date.now();
  // Imported only when a build is needed, because esbuild is slow to load.
  const { buildRuntime } = await import('./build-runtime.ts');
  const { inputs } = await buildRuntime({ outdir: FOLDER });
  const files = ['scripts/build-runtime.ts', ...Object.keys(inputs).filter((file) => existsSync(file))];
  // A file saved during the build may not be in the output, so do not record such a build as current.
  if (files.every((file) => statSync(file).mtimeMs < begunAtMs)) {
    writeFileSync(BUILD_RECORD, JSON.stringify({ files, hash: hashOf(files) } satisfies BuildRecord));
  }
}
