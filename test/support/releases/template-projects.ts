/** The projects that the previous release's `init` created, one from each template. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seedModules } from '../packages/seed-modules.ts';
import { shell } from '../packages/shell.ts';
import { FIXTURES } from './fixtures.ts';
import { stackOf } from './surface.ts';

/** It has a folder for each template, without the packages in `vendor/`. */
export const ARCHIVE: string = join(FIXTURES, 'templates.tar.gz');

/** The stateful resources of each template's stages. */
export const STATEFUL_RESOURCES = 'stacks/templates.json';

/** Unpacks a project, and installs it with the packages that `checkout` has built. */
export async function installProject(template: string, checkout: string) {
  const parent = mkdtempSync(join(realpathSync(tmpdir()), 'oncehook-previous-'));
  const folder = join(parent, template);
  const remove = (): void => rmSync(parent, { recursive: true, force: true });
  try {
    execFileSync('tar', ['-xzf', ARCHIVE, '-C', parent, template]);
    mkdirSync(join(folder, 'vendor'), { recursive: true });
    const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
    // The packages take the file names of the recorded ones, so that no file of the project changes.
    const manifest = readFileSync(join(folder, 'package.json'), 'utf8');
    for (const [file, name] of manifest.matchAll(/vendor\/([a-z-]+)-[\d.]+\.tgz/g)) {
      copyFileSync(join(checkout, `dist/${name}-${version}.tgz`), join(folder, file));
    }
    seedModules(folder);
    await shell('npm install', folder);
  } catch (error) {
    remove();
    throw error;
  }
  return { folder, [Symbol.dispose]: remove };
}

/** Synthesizes both stages of a project, and lists their stack names and stateful resources. */
export function statefulResourcesOf(folder: string): Record<string, string[]> {
  const resourcesOf = (stage: string): string[] =>
    stackOf(folder, 'bin/app.ts', { stage, alarmEmail: 'ops@example.com' })
      .filter((line) => /^(template |AWS::)/.test(line))
      .toSorted();
  return { test: resourcesOf('test'), live: resourcesOf('live') };
}
