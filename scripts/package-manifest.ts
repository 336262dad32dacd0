import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { OLDEST_CDK } from '../lib/config/oldest-cdk.ts';

interface RootManifest {
  readonly version: string;
  readonly description: string;
  readonly license: string;
}

/**
 * The package's entry points and their source modules. The package has the same folder structure as this repository.
 */
export const ENTRY_POINTS = {
  '.': 'lambda/oncehook.ts',
  './cdk': 'lib/oncehook.ts',
  './postgres': 'lambda/postgres.ts',
  './testing': 'lambda/testing.ts',
} as const;

/** Replaces `./postgres` in the Edge runtime. */
export const EDGE_MODULE = 'lambda/postgres-edge.ts';

/** The source file behind each import specifier of `oncehook` and `oncehook-local`. */
export const PUBLIC_MODULES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(ENTRY_POINTS).map(([path, file]) => [`oncehook${path.slice(1)}`, file])),
  'oncehook-local/testing': 'packages/local/testing.ts',
};

/** The folder of `oncehook-postgres`, both in this repository after a build and inside the `oncehook` package. */
export const EMBEDDED_POSTGRES = 'dist/oncehook-postgres';

const typesOf = (module: string): string => `./${module.replace(/\.ts$/, '.d.ts')}`;
const codeOf = (module: string): string => `./${module.replace(/\.ts$/, '.cjs')}`;

/**
 * Only `edge-light` gets the Edge module. Runtimes such as Cloudflare's can provide the Node.js modules.
 *
 * @param folder Has the code. The types are always the package's own, because its other entry points share them.
 */
const postgresConditions = (folder: string) => ({
  types: typesOf(ENTRY_POINTS['./postgres']),
  'edge-light': `./${posix.join(folder, EDGE_MODULE.replace(/\.ts$/, '.mjs'))}`,
  default: codeOf(posix.join(folder, ENTRY_POINTS['./postgres'])),
});

const conditionsOf = (module: string) =>
  module === ENTRY_POINTS['./postgres']
    ? postgresConditions(EMBEDDED_POSTGRES)
    : { types: typesOf(module), default: codeOf(module) };

/**
 * Returns the `repository` field in a GitHub workflow, where the registry compares it with the provenance attestation.
 * Elsewhere it returns an empty object.
 */
export function repository(): { readonly repository?: { readonly type: 'git'; readonly url: string } } {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  return server === undefined || name === undefined
    ? {}
    : { repository: { type: 'git', url: `git+${server}/${name}.git` } };
}

/** Returns the published `package.json`. The repository's own `package.json` stays private. */
export function packageManifest() {
  const { version, description, license }: RootManifest = JSON.parse(
    readFileSync(resolve(import.meta.dirname, '../package.json'), 'utf8'),
  );
  const entryPoints = Object.entries(ENTRY_POINTS);
  return {
    name: 'oncehook',
    version,
    description,
    license,
    ...repository(),
    keywords: [
      'webhook',
      'webhooks',
      'idempotency',
      'exactly-once',
      'aws',
      'lambda',
      'dynamodb',
      'sqs',
      'cdk',
      'inbox',
      'outbox',
    ],
    engines: { node: '>=26' },
    // There is no "type" field, because Jest cannot `require` an ES module, and `.d.ts` files would be treated as ESM.
    bin: { oncehook: 'bin/oncehook.cjs' },
    main: codeOf(ENTRY_POINTS['.']),
    types: typesOf(ENTRY_POINTS['.']),
    exports: {
      ...Object.fromEntries(entryPoints.map(([subpath, module]) => [subpath, conditionsOf(module)])),
      './package.json': './package.json',
    },
    // For `moduleResolution: node10`, which does not read `exports`.
    typesVersions: {
      '*': Object.fromEntries(
        entryPoints
          .filter(([subpath]) => subpath !== '.')
          .map(([subpath, module]) => [subpath.slice(2), [typesOf(module)]]),
      ),
    },
    peerDependencies: { 'aws-cdk-lib': `^${OLDEST_CDK}`, constructs: '^10.5.0', esbuild: '>=0.25' },
    peerDependenciesMeta: { esbuild: { optional: true } },
  };
}

/** The `package.json` of `oncehook-postgres`. */
export function postgresManifest() {
  const { version, license, engines } = packageManifest();
  const module = ENTRY_POINTS['./postgres'];
  return {
    name: 'oncehook-postgres',
    version,
    description: 'Makes a webhook route apply each event that Oncehook forwards exactly once in PostgreSQL.',
    license,
    ...repository(),
    keywords: ['webhook', 'idempotency', 'exactly-once', 'postgresql', 'prisma', 'drizzle', 'kysely'],
    engines,
    main: codeOf(module),
    types: typesOf(module),
    exports: { '.': postgresConditions('.'), './package.json': './package.json' },
  };
}
