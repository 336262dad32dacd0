import { readFile, rm, writeFile } from 'node:fs/promises';
import { isBuiltin } from 'node:module';
import { basename, join, resolve } from 'node:path';
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild';
import { BUNDLER_FILE, ENTRY_NAME, FUNCTIONS } from '../lib/bundling/functions.ts';
import { requireMatches } from './require-matches.ts';

const root = resolve(import.meta.dirname, '..');

export interface BuildRuntimeOptions {
  /** The output folder, which is emptied first. */
  readonly outdir: string;
  /** Plugins that run before the standard ones. Fault tests use them to remove a guard from the code. */
  readonly plugins?: readonly Plugin[] | undefined;
}

/**
 * Prebuilds the Lambda code, except the user's module, which `bundleFunctions` adds later. The output has a module for
 * each function, the `oncehook` module that handlers import, the program that describes the declared sources, and their
 * shared chunks. The AWS SDK is bundled.
 *
 * @returns esbuild's metafile, which lists the inputs of each module.
 * @throws esbuild's BuildFailure, whose message names the file and line.
 */
export async function buildRuntime({ outdir, plugins = [] }: BuildRuntimeOptions): Promise<Metafile> {
  const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  await rm(outdir, { recursive: true, force: true });
  // Fully minified, because these files are deployed as they are.
  const buildOnDemand = (file: string, more: readonly Plugin[]) =>
    build({
      ...COMMON,
      entryPoints: [file],
      outfile: resolve(outdir, `${basename(file, '.ts')}.mjs`),
      define: { ONCEHOOK_VERSION: JSON.stringify(version) },
      minify: true,
      plugins: [environmentCredentials, requireMatches(versionOnly), ...more],
    });
  const [{ metafile }, { metafile: s3 }, { metafile: selfTest }, { metafile: bundler }] = await Promise.all([
    build({
      ...COMMON,
      entryPoints: {
        ...Object.fromEntries(FUNCTIONS.map((name) => [name, `lambda/entry/${name}.ts`])),
        oncehook: 'lambda/oncehook.ts',
        postgres: 'lambda/postgres.ts',
        describe: 'lambda/entry/describe.ts',
        // Nothing imports this module. As an entry point, it keeps the client out of the chunks that every function needs.
        eventbridge: 'lambda/adapters/publish/eventbridge-client.ts',
      },
      outdir: resolve(outdir),
      outExtension: { '.js': '.mjs' },
      splitting: true,
      // Minify the runtime's identifiers here, because the final bundling step leaves identifiers unchanged to keep the
      // user's code readable. Do not minify whitespace, because that would also remove the pure annotations that tree
      // shaking needs.
      minifyIdentifiers: true,
      minifySyntax: true,
      plugins: [
        ...plugins,
        environmentCredentials,
        ...[leaveEntry, leaveOnDemand, withoutUnused, standIns, builtIns, versionOnly, regionsOnly].map(requireMatches),
      ],
    }),
    buildOnDemand(S3_CLIENT, []),
    buildOnDemand(SELF_TEST, [withoutUnused, standIns]),
    build({
      ...COMMON,
      entryPoints: ['lib/bundling/bundler.ts'],
      outfile: resolve(outdir, BUNDLER_FILE),
      target: 'node20',
    }),
  ]);
  // Lets the final bundle drop the modules that a function does not use, including their side effects.
  await writeFile(join(outdir, 'package.json'), JSON.stringify({ sideEffects: false }));
  return {
    inputs: { ...metafile.inputs, ...s3.inputs, ...selfTest.inputs, ...bundler.inputs },
    outputs: { ...metafile.outputs, ...s3.outputs, ...selfTest.outputs },
  };
}

const COMMON = {
  absWorkingDir: root,
  bundle: true,
  metafile: true,
  logLevel: 'silent',
  platform: 'node',
  target: 'node24',
  format: 'esm',
  // Prefer the SDK's ESM builds, which can be tree-shaken. Its CommonJS builds double the bundle size.
  mainFields: ['module', 'main'],
  legalComments: 'none',
} satisfies BuildOptions;

/** Replaces the SDK's credential chain, so that a bundle reads credentials only from the environment. */
export const environmentCredentials: Plugin = requireMatches({
  name: 'environment-credentials',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^@aws-sdk\/credential-provider-node$/ }, () => ({
      path: join(root, 'lambda/adapters/environment-credentials.ts'),
    })),
});

/** The functions import the user's module as `#entry`. In this repository, package.json maps it to the example. */
const leaveEntry: Plugin = {
  name: 'leave-entry',
  setup: ({ onResolve }) => onResolve({ filter: /^#entry$/ }, () => ({ path: ENTRY_NAME, external: true })),
};

/**
 * Rarely used modules, which are built as separate files and imported dynamically. In a shared chunk, their
 * dependencies would slow down every cold start.
 */
const S3_CLIENT = join(root, 'lambda/adapters/s3/s3-client.ts');
const SELF_TEST = join(root, 'lambda/self-test/self-test.ts');

const leaveOnDemand: Plugin = {
  name: 'leave-on-demand',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\.ts$/ }, ({ path, resolveDir, kind }) =>
      kind === 'dynamic-import' && [S3_CLIENT, SELF_TEST].includes(resolve(resolveDir, path))
        ? { path: `./${basename(path, '.ts')}.mjs`, external: true }
        : undefined,
    ),
};

/**
 * Stubs out SDK code that the functions never run: event streams, browser detection, request bodies read from files,
 * and the endpoint discovery cache, which no DynamoDB command uses. The S3 client needs event streams at load time, so
 * it is built without this plugin.
 */
const withoutUnused: Plugin = {
  name: 'without-unused',
  setup({ onResolve, onLoad }) {
    const unused = { path: 'nothing', namespace: 'unused' };
    for (const name of ['@smithy/core/event-streams', '@aws-sdk/endpoint-cache', 'bowser']) {
      onResolve({ filter: new RegExp(`^${name}$`) }, () => unused);
    }
    // The signer needs it only for the messages of an event stream.
    onResolve({ filter: /^\.\/HeaderFormatter$/ }, () => unused);
    // The fallback for EC2. Lambda always sets AWS_REGION.
    onResolve({ filter: /\/getInstanceMetadataRegion$/ }, () => unused);
    // The fallback for platforms without node:crypto.
    onResolve({ filter: /\/Sha256Js$/ }, () => unused);
    onResolve({ filter: /^node:fs$/ }, ({ importer }) =>
      importer.endsWith('calculateBodyLength.js') ? unused : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'unused' }, () => ({
      contents:
        'export class ReadStream {} export class EndpointCache {} export class HeaderFormatter {} export class Sha256Js {} export const fstatSync = undefined, lstatSync = undefined, getInstanceMetadataRegion = async () => {};',
    }));
  },
};

/** Modules that are replaced in the functions' bundles. Each replacement file explains why. */
const STAND_INS = {
  'uuid/v4': 'lambda/adapters/sdk-uuid.ts',
  configLoader: 'lambda/adapters/environment-config.ts',
  'secrets-manager.ts': 'lambda/adapters/secrets/secrets-manager-static.ts',
};

const standIns: Plugin = {
  name: 'stand-ins',
  setup({ onResolve }) {
    for (const [name, file] of Object.entries(STAND_INS)) {
      onResolve({ filter: new RegExp(`/${name}$`) }, () => ({ path: join(root, file) }));
    }
  },
};

/**
 * Replaces imports of Node's built-in modules with reads of only the exports that are used. A real `import` evaluates
 * every export of the module, which loads about twenty more modules.
 */
const builtIns: Plugin = {
  name: 'built-ins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:zlib$/ }, ({ kind }) => (kind === 'dynamic-import' ? { external: true } : undefined));
    onResolve({ filter: /^[a-z_:/0-9]+$/ }, ({ path }) =>
      isBuiltin(path) ? { path: path.replace(/^node:/, ''), namespace: 'built-in', sideEffects: false } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'built-in' }, ({ path }) => ({
      contents: [
        `const all = /* @__PURE__ */ globalThis.process.getBuiltinModule('node:${path}');`,
        'export default all;',
        ...Object.keys(process.getBuiltinModule(path) ?? {}).map(
          // Use a call annotated as pure, because esbuild can remove it from the final bundle if it is unused. It
          // cannot remove a property access.
          (name) => `export const ${name} = /* @__PURE__ */ Reflect.get(all, '${name}');`,
        ),
      ].join('\n'),
    }));
  },
};

/**
 * Reduces each SDK client's `package.json` to its version, the only field that the client reads. The entire file would
 * otherwise be bundled.
 */
const versionOnly: Plugin = {
  name: 'version-only',
  setup: ({ onLoad }) =>
    onLoad({ filter: /@aws-sdk[\\/]client-[a-z0-9-]+[\\/]package\.json$/ }, async ({ path }) => {
      const { version }: { readonly version: string } = JSON.parse(await readFile(path, 'utf8'));
      return { contents: JSON.stringify({ version }), loader: 'json' };
    }),
};

/** Removes the description of each Region from the SDK's list of partitions. No endpoint rule reads it. */
const regionsOnly: Plugin = {
  name: 'regions-only',
  setup: ({ onLoad }) =>
    onLoad({ filter: /[\\/]aws[\\/]partitions\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replaceAll(/"?description"?: "[^"]*",?/g, ''),
    })),
};
