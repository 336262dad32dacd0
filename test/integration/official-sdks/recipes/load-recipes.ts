import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import type { AnyPreset } from '../../../../lambda/oncehook.ts';
import { runSample } from '../../../support/docs/run-sample.ts';

const root = resolve(import.meta.dirname, '../../../..');
const folder = resolve(import.meta.dirname, '../node_modules/.cache/recipes');
const require = createRequire(import.meta.url);
const blocks = ['app-store', 'google-play'].map((name) =>
  readFileSync(join(root, `docs/guides/recipes/${name}.ts`), 'utf8'),
);

/** Type-checks the guide's code against the vendors' libraries. @throws if it does not compile. */
export function compileRecipes(): void {
  mkdirSync(folder, { recursive: true });
  for (const [n, code] of blocks.entries()) writeFileSync(join(folder, `${n}.mts`), code);
  const config = {
    extends: join(root, 'tsconfig.library.json'),
    compilerOptions: { paths: { oncehook: [join(root, 'lambda/oncehook.ts')] } },
    include: [],
    files: blocks.map((_code, n) => `${n}.mts`),
  };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
  execFileSync(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', folder], { stdio: 'inherit' });
}

/** Runs the block that exports `name`, as printed. `imports` takes precedence over installed packages. */
export function loadRecipe(name: string, imports: Readonly<Record<string, object>> = {}): AnyPreset {
  const block = blocks.find((code) => code.includes(`export const ${name} `));
  return runSample(block ?? '', {}, (id) => (id === 'oncehook' ? undefined : (imports[id] ?? require(id))))[name];
}
