import type { EntryDescription } from '../../lambda/authoring/describe-entry.ts';
import { buildFunctions } from './build-functions.ts';
import type { BundleJob } from './job.ts';
import { loadEntry } from './load-entry.ts';
import { packageAt } from './packages.ts';
import type { Esbuild } from './run-esbuild.ts';

const MODULE_FIRST = ['module', 'main'];
const MAIN_FIRST = ['main', 'module'];

/**
 * Loads the entry, and chooses which build of each package to bundle. ES builds can be tree-shaken, which halves an AWS SDK
 * client. But some are meant for browsers, and CommonJS code that requires one gets a namespace instead of `module.exports`.
 * In both cases the whole application uses Node's order, so that no package is bundled twice.
 */
export async function probeEntry(
  esbuild: Esbuild,
  job: BundleJob,
): Promise<{ readonly declarations: EntryDescription; readonly mainFields: string[] }> {
  const build = (mainFields: string[]) =>
    buildFunctions(esbuild, { ...job, target: 'host' }, ['describe'], {
      mainFields,
      sourcemap: 'external',
      target: `node${process.versions.node}`,
    });

  const built = await build(MODULE_FIRST);
  const { inputs } = built.metafile;
  const esImports = Object.values(inputs)
    .flatMap(({ imports }) => imports)
    .filter(({ path }) => inputs[path]?.format === 'esm' && ![undefined, 'oncehook'].includes(packageAt(path)));
  if (esImports.every(({ kind }) => kind !== 'require-call')) {
    try {
      return { declarations: loadEntry(job, built), mainFields: MODULE_FIRST };
    } catch (error) {
      if (esImports.length === 0) throw error;
    }
  }
  return { declarations: loadEntry(job, await build(MAIN_FIRST)), mainFields: MAIN_FIRST };
}
