/**
 * The entry point of an instance. It runs AWS's runtime client (`aws-lambda-ric`) without compiling its native addon:
 * the client's imports of `./rapid-client.node` and `node:http` resolve to `runtime-client.mjs`. For the
 * `oncehook-local` package, `scripts/build-local.ts` bundles both clients into one file that replaces this one.
 *
 * This file is JavaScript because an instance starts about 100 ms faster when Node.js has no types to strip.
 */
import { createRequire, Module, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import * as client from './runtime-client.mjs';

const RUNTIME = import.meta.resolve('aws-lambda-ric');
const REPLACED = ['./rapid-client.node', 'node:http'];
const OUR_CLIENT = new URL('runtime-client.mjs', import.meta.url).href;

// Lambda's flags disable require() of ES modules, so the client is imported and then placed in the CommonJS cache.
const clientFile = fileURLToPath(OUR_CLIENT);
createRequire(RUNTIME).cache[clientFile] = Object.assign(new Module(clientFile), { exports: client, loaded: true });

registerHooks({
  resolve(specifier, context, nextResolve) {
    if (context.parentURL !== RUNTIME || !REPLACED.includes(specifier)) return nextResolve(specifier, context);
    return { url: OUR_CLIENT, shortCircuit: true };
  },
});

await import(RUNTIME);
