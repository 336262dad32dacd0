import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ON_DEMAND_IMPORT } from './functions.ts';
import type { BundleJob } from './job.ts';
import type { Built } from './run-esbuild.ts';

/** Writes one bundle to `folder` as `index.mjs`, with its source map and the files that it refers to. */
export function writeFunction(job: BundleJob, { outputFiles, metafile }: Built, name: string, folder: string): void {
  const outputs = new Map(outputFiles.map((file) => [relative('.', file.path).replaceAll('\\', '/'), file]));
  const write = (file: string, content: string | Uint8Array): void => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), content);
  };

  const map = outputs.get(`${name}.mjs.map`);
  write(
    'index.mjs',
    `${outputs.get(`${name}.mjs`)?.text}${map === undefined ? '' : '//# sourceMappingURL=index.mjs.map\n'}`,
  );
  if (map !== undefined) write('index.mjs.map', relocate(job, map.text));

  for (const { path } of metafile.outputs[`${name}.mjs`]?.imports ?? []) {
    const asset = outputs.get(path);
    if (asset !== undefined) write(path, asset.contents);
    if (ON_DEMAND_IMPORT.test(path)) copyFileSync(join(job.runtime, path), join(folder, path));
  }
}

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
