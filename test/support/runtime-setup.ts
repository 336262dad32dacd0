import { execFileSync } from 'node:child_process';

/** Builds the runtime from the current source, because the construct bundles it with each entry module. */
export const setup = (): void => void execFileSync(process.execPath, ['scripts/build.ts']);
