/** Loads the bundles of the previous release. `test/compat/previous-release/record-bundles.ts` lists their exports. */
import { hash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { FIXTURES } from './fixtures.ts';

/** Below the repository's root, so that a bundle finds the AWS SDK and Commander. */
const UNPACKED = join(import.meta.dirname, '../../../node_modules/.cache/releases');

export type EarlierRelease = '0.23.1' | '0.24.0' | '0.25.0' | '0.26.0';

/** The `runtime` of a release before the previous one, with which tests store the data of that release. */
export const loadEarlierRuntime = (release: EarlierRelease = '0.23.1') =>
  loadBundle('runtime', join(FIXTURES, 'bundles', release));

/**
 * Unpacks and loads a bundle. It uses `require`, so that Vitest does not spend time transforming the bundle.
 *
 * @param folder The folder of another release's bundles.
 */
export function loadBundle(name: 'runtime' | 'forward' | 'postgres', folder = join(FIXTURES, 'bundles')) {
  const packed = readFileSync(resolve(folder, `${name}.mjs.gz`));
  const file = join(UNPACKED, `${name}-${hash('sha256', packed).slice(0, 8)}.mjs`);
  if (!existsSync(file)) {
    // Another worker must never load half a file.
    const partial = `${file}.${randomUUID()}`;
    mkdirSync(UNPACKED, { recursive: true });
    writeFileSync(partial, gunzipSync(packed));
    renameSync(partial, file);
  }
  return createRequire(import.meta.url)(file);
}
