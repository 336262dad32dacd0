/**
 * Writes the package `oncehook-postgres` into `dist/oncehook-postgres`, ready to be packed: `node scripts/build-postgres.ts`.
 *
 * It is `oncehook/postgres` for applications, which need neither the CDK nor the CLI.
 */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type BuildOptions, build } from 'esbuild';
import { declarationsOf } from './declarations.ts';
import { EDGE_MODULE, EMBEDDED_POSTGRES, ENTRY_POINTS, postgresManifest } from './package-manifest.ts';
import { stripPathComments } from './strip-path-comments.ts';

const root = resolve(import.meta.dirname, '..');
const folder = join(root, EMBEDDED_POSTGRES);
const entry = ENTRY_POINTS['./postgres'];

rmSync(folder, { recursive: true, force: true });
const common = {
  absWorkingDir: root,
  outbase: root,
  outdir: folder,
  bundle: true,
  metafile: true,
  legalComments: 'none',
  logLevel: 'warning',
} satisfies BuildOptions;
const builds = await Promise.all([
  build({ ...common, entryPoints: [entry], outExtension: { '.js': '.cjs' }, platform: 'node', target: 'node26' }),
  // On the neutral platform, importing a Node.js module fails the build.
  build({
    ...common,
    entryPoints: [EDGE_MODULE],
    outExtension: { '.js': '.mjs' },
    platform: 'neutral',
    target: 'es2022',
  }),
]);
for (const { metafile } of builds) stripPathComments(metafile, root);
const { files, packages } = declarationsOf([entry]);

// The package has no dependencies, third-party notices or SBOM.
const foreign = [
  ...builds.flatMap(({ metafile }) => Object.keys(metafile.inputs)).filter((file) => !file.startsWith('lambda/')),
  ...[...packages].filter((name) => !name.startsWith('node:')),
];
if (foreign.length > 0) throw new Error(`oncehook-postgres must not depend on ${foreign.join(', ')}`);

for (const [file, text] of files) {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), text);
}
writeFileSync(join(folder, 'package.json'), `${JSON.stringify(postgresManifest(), undefined, 2)}\n`);
for (const file of ['LICENSE', 'NOTICE']) copyFileSync(join(root, file), join(folder, file));
copyFileSync(join(root, 'scripts/oncehook-postgres.md'), join(folder, 'README.md'));
