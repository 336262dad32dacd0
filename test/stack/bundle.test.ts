import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Metafile } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { bundleFunctions } from '../../lib/bundling/bundle.ts';
import { findEsbuild } from '../../lib/bundling/find-esbuild.ts';
import type { BundledFunctions } from '../../lib/bundling/job.ts';
import { buildRuntime } from '../../scripts/build-runtime.ts';
import { aFolder } from './a-folder.ts';

let runtime: string;
let made: Metafile;
let plain: Bundled;
beforeAll(async () => {
  runtime = aFolder();
  made = await buildRuntime({ outdir: runtime });
  plain = bundleEntry(SOURCES);
});

const SOURCES = `import { defineSources, github } from 'oncehook';
export const sources = defineSources({ repo: { provider: github(), on: { push: async () => {} } } });
`;
/** Returns the source code of an entry whose source has these options. */
const reconciling = (options: string) => `import { defineSources, gitlab, github, hours, stripe } from 'oncehook';
export const sources = defineSources({ shop: { on: { push: async () => {} }, ${options} } });
`;
const CONSUMER = `import { onceConsumer } from 'oncehook';
export const consumer = onceConsumer(async () => {});
`;

interface Bundled extends BundledFunctions {
  readonly bundle: (name: string) => string;
}

/** Bundles an `entry` with these files beside it. */
function bundleEntry(entry: string, others: Readonly<Record<string, string>> = {}): Bundled {
  const folder = aFolder();
  for (const [name, text] of Object.entries({ ...others, 'webhooks.ts': entry })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const bundled = bundleFunctions({ entry: join(folder, 'webhooks.ts'), runtime, outdir: join(folder, 'functions') });
  return { ...bundled, bundle: (name) => readFileSync(join(bundled.bundles, name, 'index.mjs'), 'utf8') };
}

describe('the functions', () => {
  it('are a folder each, with what is deployed and nothing else', () => {
    const { bundles } = bundleEntry(SOURCES + CONSUMER);

    expect(readdirSync(bundles).toSorted()).toEqual(['consume', 'deliver', 'dispatch', 'receive', 'sweep', 'work']);
    expect(readdirSync(join(bundles, 'dispatch'))).toEqual(['index.mjs', 'self-test.mjs']);
    // Few invocations need the S3 client for large bodies, so it is a separate file that loads on demand.
    expect(readdirSync(join(bundles, 'receive')).toSorted()).toEqual([
      'index.mjs',
      'index.mjs.map',
      's3-client.mjs',
      'self-test.mjs',
    ]);
    expect(readFileSync(join(bundles, 'receive/index.mjs'), 'utf8')).not.toMatch(/DocumentMarshall|oncehookProbe/);
  });

  it('are without the one for a consumer where there is none', () => {
    const { bundles, declarations } = plain;

    expect(declarations.consumer).toBe(false);
    expect(readdirSync(bundles)).not.toContain('consume');
  });

  it('are with the one that reconciles where a source wants it', () => {
    const { bundles, bundle } = bundleEntry(reconciling('provider: stripe(), reconcileEvery: hours(6)'));

    expect(readdirSync(bundles)).toContain('reconcile');
    expect(bundle('reconcile')).toContain('/v1/webhook_endpoints');
    expect(bundle('receive')).not.toContain('/v1/webhook_endpoints');
  });

  it('are the same bytes in every folder', () => {
    expect(plain.bundle('receive')).toBe(bundleEntry(SOURCES).bundle('receive'));
  });

  it('have one copy of `oncehook`, whichever the app has, with the presets that are used', () => {
    const { bundle } = bundleEntry(SOURCES, { 'node_modules/oncehook/index.js': "throw new Error('a second copy');" });

    expect(bundle('receive')).toContain('x-hub-signature-256');
    expect(bundle('receive')).not.toContain('stripe-signature');
  });

  it('load a package that calls `require`', () => {
    const others = { 'legacy.cjs': "module.exports = require('node:path').sep;" };
    const { declarations, bundle } = bundleEntry(
      `import separator from './legacy.cjs';\n${SOURCES}export const kept = separator;`,
      others,
    );

    expect(declarations.sources).toHaveLength(1);
    expect(bundle('receive')).toContain('createRequire(import.meta.url)');
  });

  it('leave every top-level name to the application', () => {
    const names = 'required, requireHere, require, __dirname, __filename';

    expect(bundleEntry(`export let ${names};\n${SOURCES}`).declarations.sources).toHaveLength(1);
  });

  it('import no module of Node, which would evaluate all that it exports', () => {
    expect(plain.bundle('receive')).not.toMatch(/[} ]from ?"(?!\.)/);
  });

  it('have the client of Secrets Manager only if they ask for a secret', () => {
    const asking = SOURCES.replace('async () => {}', "async () => void (await secret('mail'))").replace(
      '{ d',
      '{ secret, d',
    );

    expect(plain.bundle('work')).not.toContain('GetSecretValue');
    expect(bundleEntry(asking).bundle('work')).toContain('GetSecretValue');
  });
});

describe('the receive function', () => {
  it('of three sources has at most 365 KB when fully minified, and only their presets', () => {
    const entry = resolve(import.meta.dirname, '../support/three-sources.ts');

    const { bundles } = bundleFunctions({ entry, runtime, outdir: aFolder(), bundling: { minify: true } });

    const bundle = readFileSync(join(bundles, 'receive/index.mjs'), 'utf8');
    expect(Buffer.byteLength(bundle)).toBeLessThanOrEqual(365 * 1024);
    const presets = [...bundle.matchAll(/name:"([a-z0-9-]+)",scheme/g)].map(([, name]) => name);
    expect(presets.toSorted()).toEqual(['github', 'standard-webhooks', 'stripe']);
  });

  it('is made of nothing that a request does not need: no credential chain, no client of S3, no tool', () => {
    const files = filesBehind('receive.mjs');

    expect(files).toContain('lambda/adapters/environment-credentials.ts');
    expect(
      files.filter((file) =>
        /credential-provider-(?!env)|client-sso|token-providers|client-s3|event-streams|bowser|commander|\.(?:sample|api)\.ts$|^(?!lambda|node_modules|built-in:|unused:)/.test(
          file,
        ),
      ),
    ).toEqual([]);
  });
});

it('the runtime says every file that it is made of, by which a synth knows that it is old', () => {
  expect(Object.keys(made.inputs)).toEqual(
    expect.arrayContaining(['lambda/entry/receive.ts', 'lambda/adapters/s3/s3-client.ts']),
  );
});

/** Lists the source files of a runtime module and of the modules that it imports statically. */
function filesBehind(name: string): readonly string[] {
  const outputs = Object.entries(made.outputs).map(([path, output]) => [basename(path), output] as const);
  const found = new Set([name]);
  for (const module of found) {
    const { imports = [] } = outputs.find(([each]) => each === module)?.[1] ?? {};
    for (const { path, kind } of imports) if (kind === 'import-statement') found.add(basename(path));
  }
  return outputs.flatMap(([each, { inputs }]) => (found.has(each) ? Object.keys(inputs) : []));
}

describe('what a module declares', () => {
  it('is read as plain data, whatever the module prints', () => {
    const { declarations } = bundleEntry(`console.log('{}');\n${SOURCES}`);

    expect(declarations).toEqual(JSON.parse(JSON.stringify(declarations)));
    expect(declarations.sources).toEqual([
      expect.objectContaining({ name: 'repo', types: ['push'], provider: expect.objectContaining({ name: 'github' }) }),
    ]);
  });

  it('may be written in TypeScript that Node alone does not take, and wait for something', () => {
    const { declarations } = bundleEntry(
      `import { Colour } from './colour';\nawait Promise.resolve(Colour.Red);\n${SOURCES}`,
      { 'colour.ts': "export enum Colour { Red = 'red' }" },
    );

    expect(declarations.sources).toHaveLength(1);
  });

  it.each([
    [
      'that exports no sources',
      'export const source = 1;',
      /webhooks\.ts must export `sources`, made by defineSources/,
    ],
    [
      'with a consumer of another kind',
      `${SOURCES}export const consumer = async () => {};`,
      /webhooks\.ts must export `consumer` made by onceConsumer/,
    ],
    [
      'with a definition that is wrong',
      "import { defineSources, github } from 'oncehook';\nexport const sources = defineSources({ 'No!': { provider: github(), on: {} } });",
      /webhooks\.ts cannot be loaded: .*No!/,
    ],
    [
      'that throws',
      `${SOURCES}\nthrow new TypeError('no such thing');`,
      /webhooks\.ts cannot be loaded: TypeError: no such thing \(.*webhooks\.ts:4:7\)$/m,
    ],
    ['that ends the process', `${SOURCES}process.exit(3);`, /webhooks\.ts cannot be loaded: the process exited with 3/],
    [
      'that does not compile',
      'export const sources = ;',
      /webhooks\.ts does not build: .*webhooks\.ts:1:24: Unexpected ";"$/,
    ],
  ])('by a module %s is rejected with the cause', (_which, entry, reason) => {
    expect(() => bundleEntry(entry)).toThrow(reason);
  });

  it('is asked of a module that is there', () => {
    expect(() => bundleFunctions({ entry: 'nowhere/webhooks.ts', runtime, outdir: aFolder() })).toThrow(
      'nowhere/webhooks.ts does not exist. Set entry to the module that exports `sources`.',
    );
  });
});

it('an app without esbuild is told how to get it', () => {
  expect(() => findEsbuild([join(aFolder(), 'webhooks.ts')])).toThrow(
    'esbuild is required to bundle handlers. Run: npm install --save-dev esbuild',
  );
});

describe('a source that cannot be reconciled is refused by the synth', () => {
  it.each([
    ['provider: gitlab(), reconcileEvery: hours(6)', 'does not support gitlab'],
    ['provider: github(), reconcileEvery: hours(6)', 'GitHub needs the ID of the webhook'],
    ["provider: github(), reconcileEndpoint: 'octo/shop'", 'GitHub needs the ID of the webhook'],
    ["provider: github(), reconcileEndpoint: 'app/hook', id: ({ id }) => id", 'GitHub does not list the payloads'],
    ["provider: github(), reconcileEndpoint: 'app/hook', reconcileEvery: hours(6)", 'requires a short-lived token'],
    ["provider: stripe(), reconcileApiUrl: 'http://stripe.example'", 'must start with https://'],
  ])('with %s', (options, said) => {
    expect(() => bundleEntry(reconciling(options))).toThrow(
      new RegExp(`source "shop" cannot be reconciled: .*${said}`),
    );
  });

  it('but not a GitHub App, which a person can ask about', () => {
    const { declarations } = bundleEntry(reconciling("provider: github(), reconcileEndpoint: 'app/hook'"));

    expect(declarations.sources).toHaveLength(1);
  });
});
