/**
 * Builds what runs in Lambda into `dist/runtime`, which the construct bundles with the user's entry: `node scripts/build.ts`.
 * Every synth runs it first, so it builds only when one of the files has changed that the runtime is made of.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';

const FOLDER = 'dist/runtime';
/** The files, and the hash of what is in them. */
const MADE_OF = 'dist/runtime.json';

interface MadeOf {
  readonly files: readonly string[];
  readonly hash: string;
}

function hashOf(files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(existsSync(file) ? readFileSync(file) : 'gone');
  return hash.digest('hex');
}

function isCurrent(): boolean {
  if (!existsSync(FOLDER) || !existsSync(MADE_OF)) return false;
  const { files, hash }: MadeOf = JSON.parse(readFileSync(MADE_OF, 'utf8'));
  return hashOf(files) === hash;
}

if (!isCurrent()) {
  rmSync(MADE_OF, { force: true });
  const begunAtMs = Date.now();
  // Only now, because it loads esbuild.
  const { buildRuntime } = await import('./build-runtime.ts');
  const { inputs } = await buildRuntime({ outdir: FOLDER });
  const files = ['scripts/build-runtime.ts', ...Object.keys(inputs).filter((file) => existsSync(file))];
  // What was saved meanwhile may be in it or not.
  if (files.every((file) => statSync(file).mtimeMs < begunAtMs)) {
    writeFileSync(MADE_OF, JSON.stringify({ files, hash: hashOf(files) } satisfies MadeOf));
  }
}
