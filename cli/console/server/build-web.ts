import { resolve } from 'node:path';
import { build, type Metafile } from 'esbuild';

export interface WebAssets {
  readonly script: string;
  readonly style: string;
}

/** Bundles the browser app in memory. Paths in the metafile are relative to the repository root. */
export async function buildWeb(): Promise<{ readonly assets: WebAssets; readonly metafile: Metafile }> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: resolve(import.meta.dirname, '../../..'),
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
