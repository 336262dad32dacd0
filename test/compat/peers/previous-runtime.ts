/** The functions and the CLI of an earlier release, for tests of a rollback. `record.ts` lists the bundle's exports. */
import { createRequire } from 'node:module';

/**
 * Loads a release's bundle. Declare sources and consumers with its own `defineSources` and `onceConsumer`.
 * It is loaded with `require`, so that Vitest does not spend time transforming it.
 */
export const loadRuntime = (release: '84e760b0') =>
  createRequire(import.meta.url)(`../fixtures/${release}/peers/runtime.mjs`);
