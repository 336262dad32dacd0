import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '..');

export interface Declarations {
  /** The text of each `.d.ts` by its path in the package. */
  readonly files: ReadonlyMap<string, string>;
  /** The packages that the declarations import types from. */
  readonly packages: ReadonlySet<string>;
}

/**
 * Generates the type declarations that are reachable from `modules`.
 *
 * @param options additional compiler flags
 */
export function declarationsOf(modules: readonly string[], options: readonly string[] = []): Declarations {
  using written = mkdtempDisposableSync(join(tmpdir(), 'oncehook-declarations-'));
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  execFileSync(process.execPath, [compiler, '-p', 'tsconfig.package.json', '--outDir', written.path, ...options], {
    cwd: root,
    stdio: 'inherit',
  });
  const files = new Map<string, string>();
  const packages = new Set<string>();
  const reach = (module: string): void => {
    const file = module.replace(/\.ts$/, '.d.ts');
    if (files.has(file)) return;
    const text = readFileSync(join(written.path, file), 'utf8');
    files.set(file, text);
    for (const [, from = ''] of text.matchAll(/(?:from |import\(|import )["']([^"']+)["']/g)) {
      if (from.startsWith('.')) reach(join(dirname(module), from));
      else packages.add(from);
    }
  };
  for (const module of modules) reach(module);
  return { files, packages };
}
