import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { TestProject } from 'vitest/node';

const root = resolve(import.meta.dirname, '../../..');
const requirements = join(import.meta.dirname, 'requirements.txt');

const NO_PYTHON = 'the deployment tests need Python 3.15 or later, with venv';

declare module 'vitest' {
  interface ProvidedContext {
    /** The `bin` directory of a Python virtual environment that has the packages in `requirements.txt`. */
    pythonPrograms: string;
  }
}

/**
 * Creates the virtual environment before the test files, which run concurrently, need it. It is cached in
 * `node_modules/.cache` for each version of the requirements.
 *
 * @throws Error if Python is not installed.
 */
export async function setup(project: TestProject): Promise<void> {
  const version = createHash('sha256').update(readFileSync(requirements)).digest('hex').slice(0, 12);
  const place = join(root, 'node_modules/.cache', `python-${version}`);
  const programs = join(place, 'bin');
  const done = join(place, 'requirements.txt');
  project.provide('pythonPrograms', programs);
  if (existsSync(done)) return;

  const { status } = spawnSync('python3', ['-c', 'import sys, venv, ensurepip; sys.exit(sys.version_info < (3, 15))']);
  if (status !== 0) throw new Error(NO_PYTHON);
  console.log('installing the emulator and cfn-lint: once, for about a minute');
  rmSync(place, { recursive: true, force: true });
  const run = promisify(execFile);
  await run('python3', ['-m', 'venv', place]);
  await run(join(programs, 'pip'), ['install', '--quiet', '--disable-pip-version-check', '-r', requirements]);
  copyFileSync(requirements, done);
}
