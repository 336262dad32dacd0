import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';
import { findManifest, findUp, packageAt } from './packages.ts';

type Cpu = 'arm64' | 'x64';
type Dependencies = Readonly<Record<string, string>>;

/** Pins each of `nodeModules` to the version that is installed for code in `folder`. */
export const pinModules = (names: readonly string[], folder: string): Dependencies =>
  Object.fromEntries(
    names.map((name) => {
      const manifest = findManifest(name, folder);
      if (manifest === undefined)
        throw new UserError(`bundling.nodeModules: ${name} is not installed. Run: npm install ${name}`);
      return [name, manifest.name === name ? manifest.version : `npm:${manifest.name}@${manifest.version}`];
    }),
  );

/**
 * Installs packages for Lambda's platform, with the app's `package-lock.json` and `.npmrc`. Install scripts do not run:
 * they would build for this machine. The result is cached in the app's `node_modules/.cache`.
 *
 * @returns the new `node_modules` folder, or `undefined` without dependencies.
 */
export function installModules(dependencies: Dependencies, cpu: Cpu, folder: string): string | undefined {
  if (Object.keys(dependencies).length === 0) return undefined;
  const lockFile = findUp('package-lock.json', folder);
  const lock = lockFile === undefined ? '' : readFileSync(lockFile, 'utf8');
  const cache = join(findUp('node_modules', folder) ?? folder, '.cache/oncehook');
  const cached = join(
    cache,
    createHash('sha256')
      .update(JSON.stringify([dependencies, cpu, lock]))
      .digest('hex')
      .slice(0, 16),
  );
  if (existsSync(cached)) return cached;

  mkdirSync(cache, { recursive: true });
  const staging = mkdtempSync(join(cache, 'install-'));
  try {
    writeFileSync(join(staging, 'package.json'), JSON.stringify({ private: true, dependencies }));
    if (lock !== '') writeFileSync(join(staging, 'package-lock.json'), lock);
    const npmrc = findUp('.npmrc', folder);
    if (npmrc !== undefined) copyFileSync(npmrc, join(staging, '.npmrc'));

    const { status, stderr } = spawnSync(
      `npm install --prefix=. --os=linux --cpu=${cpu} --libc=glibc --include=optional --ignore-scripts --no-bin-links --prefer-offline --no-audit --no-fund --no-update-notifier --loglevel=error`,
      // `npm run` exports allow-scripts from .npmrc, and npm rejects it as a variable.
      { cwd: staging, env: { ...process.env, npm_config_allow_scripts: undefined }, shell: true, encoding: 'utf8' },
    );
    if (status !== 0)
      throw new UserError(`bundling.nodeModules: npm install failed for linux-${cpu}.\n${stderr.trim()}`);
    const modules = join(staging, 'node_modules');
    // This file contains the staging folder's random name, which would change the asset hash.
    rmSync(join(modules, '.package-lock.json'), { force: true });
    checkBinaries(modules, cpu);
    // A concurrent synthesis may have finished first.
    if (!existsSync(cached)) renameSync(modules, cached);
    return cached;
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/** `e_machine`, at byte 18 of an ELF header. @see https://refspecs.linuxfoundation.org/elf/gabi4+/ch4.eheader.html */
const ELF_MACHINE = { arm64: 183, x64: 62 } as const;

/** @throws UserError if a native package in `modules` has no binary that Lambda can load. */
export function checkBinaries(modules: string, cpu: Cpu): void {
  const files = readdirSync(modules, { recursive: true, encoding: 'utf8' }).map((file) => join(modules, file));
  const binaries = files.filter((file) => file.endsWith('.node'));
  const usable = new Set(
    binaries
      .filter((file) => {
        const bytes = readFileSync(file);
        return bytes.toString('latin1', 1, 4) === 'ELF' && bytes[18] === ELF_MACHINE[cpu];
      })
      .map(packageAt),
  );
  // npm builds a package that has binding.gyp at its root.
  const sources = files.filter((file) => file.endsWith(join(packageAt(file) ?? '', 'binding.gyp')));
  for (const name of new Set([...binaries, ...sources].map((file) => packageAt(file) ?? ''))) {
    // Many packages ship each platform's binary as an optional dependency.
    const providers = [name, ...Object.keys(findManifest(name, modules)?.optionalDependencies ?? {})];
    if (providers.some((provider) => usable.has(provider))) continue;
    throw new UserError(
      `bundling.nodeModules: ${name} has no prebuilt binary for linux-${cpu}. Change the architecture prop, or build it into a layer and list it in bundling.externalModules.`,
    );
  }
}
