import { exec } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { usersEnvironment } from '../../support/packages/users-environment.ts';

const root = resolve(import.meta.dirname, '../../..');
const NPM_FLAGS = '--ignore-scripts --prefer-offline --no-audit --no-fund --no-update-notifier';

/** Has no secret or database URL, like a hosted build. Prisma's schema engine is not on npm, and generating needs none. */
export const BUILD_ENVIRONMENT: NodeJS.ProcessEnv = {
  ...usersEnvironment,
  PATH: `${dirname(process.execPath)}:${usersEnvironment.PATH}`,
  NEXT_TELEMETRY_DISABLED: '1',
  CHECKPOINT_DISABLE: '1',
  PRISMA_SCHEMA_ENGINE_BINARY: '/usr/bin/false',
};

/** Runs a shell command in an application's folder. */
export async function run(command: string, cwd: string): Promise<void> {
  await promisify(exec)(command, { cwd, env: BUILD_ENVIRONMENT }).catch((error) => {
    throw new Error(`${error.message}\n${error.stdout}`);
  });
}

/** The packed `oncehook-postgres`. */
export const TARBALL: string = join(
  root,
  `dist/oncehook-postgres-${JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version}.tgz`,
);

/** The complete change that adopts Oncehook in an application, apart from the dependency. */
export const patchOf = (name: string): string => join(import.meta.dirname, `${name}.patch`);

/** Installs an application in `folder` as it was written, without Oncehook. */
export async function installOriginal(name: string, folder: string): Promise<void> {
  cpSync(join(import.meta.dirname, name), folder, { recursive: true });
  await run(`npm ci ${NPM_FLAGS}`, folder);
}

/** Installs the packed package, applies the patch and builds. Next.js also wraps the pool of its Edge middleware. */
export async function adopt(name: string, folder: string): Promise<void> {
  await run(`npm install ${NPM_FLAGS} "${TARBALL}"`, folder);
  if (name === 'next') await run(`git apply "${patchOf('next-edge')}"`, folder);
  await run(`git apply "${patchOf(name)}" && npm run build`, folder);
}
