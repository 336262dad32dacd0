/**
 * Bundles a release's `forward` and `db.route`, so that tests can run each against the current release of the other.
 *
 *     node test/compat/peers/record.ts RELEASE CHECKOUT
 */
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { build } from 'esbuild';

const [release, checkout] = process.argv.slice(2);
assert(release !== undefined && checkout !== undefined, 'Usage: record.ts RELEASE CHECKOUT');

const ENTRIES = {
  postgres: "export * from './lambda/postgres.ts';",
  forward: `export { createHttpPost } from './lambda/adapters/http/post.ts';
    export { callRoute } from './lambda/forward/call-route.ts';
    export { readForwardOptions } from './lambda/forward/options.ts';
    export { stripe } from './lambda/providers/stripe.ts';
    export { chooseScheme } from './lambda/forward/choose-scheme.ts';`,
};

for (const [name, contents] of Object.entries(ENTRIES)) {
  await build({
    stdin: { contents, resolveDir: resolve(checkout) },
    absWorkingDir: resolve(checkout),
    outfile: resolve(import.meta.dirname, '../fixtures', release, `peers/${name}.mjs`),
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
  });
}
