import { join } from 'node:path';

/** The folder of the application that the library's tests run, with its `cdk.json`. */
export const TEST_APP = import.meta.dirname;

export const TEST_ENTRY = join(TEST_APP, 'lambda/webhooks.ts');

export const TEST_HANDLERS = join(TEST_APP, 'lambda/handlers.ts');
