/** The sizes of the packages as npm installs them: `node test/tools/bench/sizes.ts`. It builds them first. */
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { printHeading, printRow } from './budget.ts';

const cwd = resolve(import.meta.dirname, '../../..');
execFileSync(process.execPath, ['scripts/build-package.ts'], { cwd, stdio: 'inherit' });

printHeading('Package');
for (const [what, budget, folder] of [
  // The package has no dependencies or peer dependencies, so its own size is the installed size.
  ['`oncehook-postgres`, installed', '≤ 1 MB', './dist/oncehook-postgres'],
  ['`oncehook`, unpacked', '≤ 7.5 MB', './dist/package'],
] as const) {
  const report = execFileSync('npm', ['pack', '--dry-run', '--json', folder], { cwd, encoding: 'utf8' });
  const [packed] = Object.values<{ readonly unpackedSize: number }>(JSON.parse(report));
  printRow([what, budget, `${(Number(packed?.unpackedSize) / 1e6).toFixed(2)} MB`]);
}
