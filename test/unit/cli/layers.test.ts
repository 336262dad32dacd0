import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = resolve(import.meta.dirname, '../../..');

/** The contents of `cli/`, lowest layer first. */
const LAYERS = [
  ['base'],
  ['terminal'],
  ['aws'],
  ['toolkit'],
  ['records'],
  ['dlq', 'inbox', 'init', 'outbox', 'package', 'pause', 'postgres', 'secret', 'send', 'sequence', 'start'],
  ['doctor', 'events', 'reconcile', 'stats'],
  ['console'],
  ['program.ts', 'run.ts'],
];

const ALL = LAYERS.flat();
const FOLDERS = [
  ...ALL.filter((name) => !name.endsWith('.ts')),
  'doctor/deep',
  'events/erase',
  'console/server',
  'console/web/views',
];

const layerOf = (path: string): number => LAYERS.findIndex((names) => names.includes(topOf(path)));
const topOf = (path: string): string => path.replace(/\/.*/, '');
const fileIn = (name: string): string => (name.endsWith('.ts') ? name : `${name}/example.ts`);

function pathBetween(from: string, to: string): string {
  const path = posix.relative(posix.dirname(`/cli/${fileIn(from)}`), posix.join('/cli', fileIn(to)));
  return path.startsWith('.') ? path : `./${path}`;
}

type Import = readonly [from: string, specifier: string];

/** Lints type-only imports with the repository's configuration, and returns those that it accepts. */
function accepted(imports: readonly Import[]): readonly Import[] {
  const cwd = mkdtempSync(join(tmpdir(), 'oncehook-layers-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  copyFileSync(join(root, 'biome.json'), join(cwd, 'biome.json'));
  for (const [n, [from, specifier]] of imports.entries()) {
    const file = join(cwd, 'cli', fileIn(from));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `import type { T${n} } from '${specifier}';\n`, { flag: 'a' });
  }
  const flags = ['--vcs-enabled=false', '--only=style/noRestrictedImports', '--reporter=github'];
  const { stdout } = spawnSync(join(root, 'node_modules/.bin/biome'), ['lint', ...flags, '--max-diagnostics=none'], {
    cwd,
    encoding: 'utf8',
  });
  const lines = new Map<string, number>();
  return imports.filter(([from]) => {
    lines.set(from, (lines.get(from) ?? 0) + 1);
    return !stdout.includes(`cli/${fileIn(from)},line=${lines.get(from)},`);
  });
}

it('has a layer for everything in cli/', () => {
  expect(readdirSync(join(root, 'cli')).filter((name) => !name.startsWith('.'))).toEqual(ALL.toSorted());
});

it('accepts an import from a lower layer, and rejects one from the same or a higher layer', () => {
  const pairs = FOLDERS.flatMap((from) => ALL.filter((to) => to !== topOf(from)).map((to) => ({ from, to })));
  const downward = pairs.filter(
    ({ from, to }) => layerOf(to) < layerOf(from) && (to !== 'terminal' || ['aws', 'console/server'].includes(from)),
  );
  const asImport = ({ from, to }: (typeof pairs)[number]): Import => [from, pathBetween(from, to)];

  expect(accepted(pairs.map(asImport))).toEqual(downward.map(asImport));
});

it('accepts an import of a neighbor in events/, unless that is one of the commands that build on the others', () => {
  const folders = readdirSync(join(root, 'cli/events')).filter((name) => !name.endsWith('.ts'));
  const imports = folders.map((to): Import => ['events/new', pathBetween('events/new', `events/${to}`)]);

  expect(accepted(imports)).toEqual(imports.filter(([, path]) => !/\/(erase|read|replay)\//.test(path)));
});

it('rejects every import of cli/ in a folder or file without a layer', () => {
  const imports = ['new', 'new.ts'].flatMap((from) => ALL.map((to): Import => [from, pathBetween(from, to)]));

  expect(accepted(imports)).toEqual([]);
});

it("accepts I/O only in aws/, terminal/ and the console's server", () => {
  const modules = ['node:fs', 'node:fs/promises', 'node:http', 'aws-lambda', '@aws-sdk/a', '@smithy/a', '@middy/a'];
  const imports = [...FOLDERS, 'new', 'program.ts', 'run.ts'].flatMap((from) =>
    [...modules, ...['adapters', 'entry', 'handlers'].map((to) => pathBetween(from, `../lambda/${to}`))].map(
      (specifier): Import => [from, specifier],
    ),
  );

  expect(accepted(imports)).toEqual(imports.filter(([from]) => ['aws', 'terminal', 'console/server'].includes(from)));
});
