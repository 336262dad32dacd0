import { registerHooks } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** A harness uses `expect.soft` only to report an inconsistent read, which must stop a recording too. */
const SUBSTITUTE = `
  import assert from 'node:assert';
  export const inject = () => {};
  export const expect = { soft: (problem) => ({ toBeUndefined: () => assert.ifError(problem) }) };
`;

/** Returns a function that imports a module of a release's checkout. Its harnesses, which import Vitest, load too. */
export function loaderOf(checkout: string) {
  const url = `data:text/javascript,${encodeURIComponent(SUBSTITUTE)}`;
  registerHooks({ resolve: (specifier, context, next) => next(specifier === 'vitest' ? url : specifier, context) });
  return (path: string) => import(pathToFileURL(resolve(checkout, path)).href);
}
