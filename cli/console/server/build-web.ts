import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { build, type Metafile } from 'esbuild';
import { PARKED_PAGE } from '../../records/park-section.ts';

export interface WebAssets {
  readonly script: string;
  readonly style: string;
}

/** Bundles the browser app in memory. Paths in the metafile are relative to the repository root. */
export async function buildWeb(): Promise<{ readonly assets: WebAssets; readonly metafile: Metafile }> {
  const root = resolve(import.meta.dirname, '../../..');
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    define: { PARKED_PAGE_TEXT: JSON.stringify(await readFile(resolve(root, PARKED_PAGE), 'utf8')) },
    entryPoints: ['cli/console/web/main.tsx', 'cli/console/web/main.css'],
    outdir: 'console',
    write: false,
    bundle: true,
    minify: true,
    metafile: true,
    format: 'esm',
    target: 'es2023',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    legalComments: 'none',
  });
  const output = (extension: string): string => outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? '';
  return { assets: { script: output('.js'), style: output('.css') }, metafile };
}
