/**
 * Bundles a release's functions and CLI, its `forward` and its `db.route`, so that tests can run them beside the
 * current code. CHECKOUT needs no installation.
 *
 *     node test/compat/previous-release/record-bundles.ts CHECKOUT [FOLDER]
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { FIXTURES } from '../../support/releases/fixtures.ts';

const [checkout, folder = join(FIXTURES, 'bundles')] = process.argv.slice(2);
assert(checkout !== undefined, 'Usage: record-bundles.ts CHECKOUT [FOLDER]');

const ENTRIES = {
  runtime: `export * from './lambda/oncehook.ts';
    export { createReceiveFunction } from './lambda/entry/receive-function.ts';
    export { createWorkFunction } from './lambda/entry/work-function.ts';
    export { createConsumeFunction } from './lambda/entry/consume-function.ts';
    export { createKeepFunction } from './lambda/entry/keep-function.ts';
    export { run } from './cli/run.ts';
    export { createOperatorHistory } from './cli/aws/operator-history.ts';
    export { createOperatorInbox } from './cli/aws/operator-inbox.ts';
    export { createOperatorSequences } from './cli/aws/operator-sequences.ts';`,
  postgres: "export * from './lambda/postgres.ts';",
  forward: `export { createHttpPost } from './lambda/adapters/http/post.ts';
    export { callRoute } from './lambda/extensions/forward/call-route.ts';
    export { readForwardOptions } from './lambda/extensions/forward/options.ts';
    export { stripe } from './lambda/providers/stripe.ts';
    export { chooseScheme } from './lambda/extensions/forward/choose-scheme.ts';`,
};

mkdirSync(folder, { recursive: true });
for (const [name, contents] of Object.entries(ENTRIES)) {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: resolve(checkout) },
    absWorkingDir: resolve(checkout),
    write: false,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    minify: true,
    lineLimit: 200,
    // Leaves the console and `doctor --deep` out of `runtime`.
    external: ['./server/serve.ts', './deep/self-test.ts'],
  });
  for (const bundle of outputFiles)
    writeFileSync(join(folder, `${name}.mjs.gz`), gzipSync(bundle.contents, { level: 9 }));
}
