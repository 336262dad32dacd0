/** Runs the commands with which `npm test` checks an owner's code, in a folder that has only that code. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root, textOf } from '../../support/docs/pages.ts';

function runWith(command: string, files: Record<string, string>) {
  const cwd = mkdtempSync(join(tmpdir(), 'oncehook-app-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [file, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }
  const env = { PATH: `${root}/node_modules/.bin:${process.env['PATH']}` };
  const { status, stdout, stderr } = spawnSync(command, { cwd, env, shell: true, encoding: 'utf8' });
  return { passed: status === 0, output: stdout + stderr };
}

it.each([
  ["accepts a new project's code", 'const env: Record<string, string> = {}; env.NAME.trim();', true, /^$/],
  ['reports a mistake once', 'const amount: number = "1";', false, /^.*TS2322.*\n$/],
])('in a handler, npx tsc %s', (_case, code, passed, output) => {
  const library = { extends: join(root, 'tsconfig.library.json'), compilerOptions: { types: [] } };

  const result = runWith('tsc', {
    'tsconfig.json': textOf('tsconfig.json'),
    'tsconfig.library.json': JSON.stringify(library),
    'lambda/library.ts': '',
    'lambda/handlers/a.ts': code,
  });

  expect(result).toEqual({ passed, output: expect.stringMatching(output) });
});

it("a handler is bundled with the paths of the root's tsconfig.json", () => {
  const { output } = runWith('esbuild --bundle lambda/handlers/a.ts', {
    'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    'tsconfig.library.json': textOf('tsconfig.library.json'),
    'lambda/tsconfig.json': textOf('lambda/tsconfig.json'),
    'lambda/handlers/a.ts': "import '@/b.ts';",
    'src/b.ts': "console.log('found');",
  });

  expect(output).toContain('console.log("found")');
});

it.each(['lambda/handlers/a.ts', 'src/a.ts', 'test/app/a.test.ts'])(
  'rejects a missing await in %s, but not its style or a template',
  (file) => {
    const [lint = ''] = /^biome lint.+/m.exec(textOf('scripts/test.sh')) ?? [];
    const settings = ['biome.json', '.gitignore', 'scripts/no-object-cast.grit'].map((name) => [name, textOf(name)]);
    const check = (call: string) =>
      runWith(lint, {
        ...Object.fromEntries(settings),
        'lambda/webhooks.ts': '',
        'lambda/handlers/receipt.html': '<p>{% if paid %}',
        [file]: `async function save(a: any) {}\n${call}`,
      });

    expect(check('await save("a")')).toMatchObject({ passed: true });
    expect(check('save("a")')).toEqual({ passed: false, output: expect.stringContaining('noFloatingPromises') });
  },
);
