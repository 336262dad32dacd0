import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** An empty project with a checkout's packed packages unpacked in it, and its third-party libraries linked. */
export function createOutsideProject(checkout: string) {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-project-'));
  for (const name of ['oncehook', 'oncehook-local']) {
    const target = join(folder, 'node_modules', name);
    const [tarball = ''] = globSync(join(checkout, `dist/${name}-[0-9]*.tgz`));
    mkdirSync(target, { recursive: true });
    execFileSync('tar', ['-xzf', tarball, '-C', target, '--strip-components=1']);
  }
  for (const library of globSync('node_modules/!(oncehook*)', { cwd: checkout })) {
    symlinkSync(join(checkout, library), join(folder, library));
  }
  return { folder, [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }) };
}
