import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { blocksOf } from '../../support/docs/pages.ts';

const LIBRARY = {
  'package.json': '{ "name": "oncehook", "exports": "./lambda/oncehook.ts" }',
  'lambda/oncehook.ts': '',
};

function checkCloneWith(files: Record<string, string>) {
  const cwd = mkdtempSync(join(tmpdir(), 'oncehook-clone-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [file, text] of Object.entries({ ...LIBRARY, ...files })) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }
  const { status, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, 'check-clone.ts')], {
    cwd,
    env: {},
  });
  return { status, lines: String(stderr).split('\n').slice(0, -1) };
}

const containing = (...texts: string[]) => texts.map((text) => expect.stringContaining(text));

it('names each misplaced file once, and then says where such code goes', () => {
  const files = {
    'bin/existing-table.ts': '',
    'lambda/billing/fees.ts': '',
    'lambda/core/mine.ts': "import type { A } from '../handlers/a.ts';",
    'lib/my-stack.ts': '',
    'scripts/seed.ts': "await import('../lambda/webhooks.ts');",
    'test/add-revenue.test.ts': "import '../lambda/webhooks.ts';",
    'test/unit/mine.test.ts': 'import {\n  sources,\n} from "../../lambda/webhooks.ts";',
  };

  expect(checkCloneWith(files)).toEqual({
    status: 1,
    lines: containing(...Object.keys(files), 'lambda/handlers/', 'Vitest', 'npm run init'),
  });
});

it("says how the manual's consumer must change to compile beside the example", () => {
  const sample = blocksOf('docs/guides/handlers.md').find(({ file }) => file === 'lambda/consumer.ts');

  const { lines } = checkCloneWith({ 'lambda/consumer.ts': sample?.code ?? '' });

  expect(lines[0]).toMatch(/^lambda\/consumer\.ts .*currency\?: string/);
});

it("accepts the owner's folders, src/, a nested project and paths that are not imported", () => {
  const files = {
    'src/fees.ts': "import '../lambda/webhooks.ts';",
    'lambda/handlers/billing/fees.ts': "import '../../../src/fees.ts';",
    'test/app/a.test.ts': "import { mock } from 'node:test';\nimport { it } from 'vitest';",
    'test/integration/example/a.test.ts': "import '../../../lambda/webhooks.ts';",
    'test/unit/a.test.ts': "// import '../../lambda/webhooks.ts';",
    'apps/mine/package.json': '{}',
    'apps/mine/test/a.test.ts': '',
  };

  expect(checkCloneWith(files)).toEqual({ status: 0, lines: [] });
});

it('warns in one line of each test that npm test would skip', () => {
  const files = { 'lambda/handlers/a.test.ts': '', 'src/a.spec.ts': '', 'test/app/a.test.js': '' };

  const { status, lines } = checkCloneWith(files);

  expect([status, lines.toSorted()]).toEqual([0, containing(...Object.keys(files))]);
});

it.each([
  ['test/app/a.test.ts', "import { test } from 'node:test';", "import from 'vitest'"],
  ['package.json', '{ "name": "shop-hooks" }', 'npm pkg set name=oncehook'],
])('refuses %s with %s, and gives the remedy', (file, text, remedy) => {
  expect(checkCloneWith({ [file]: text })).toEqual({ status: 1, lines: containing(remedy) });
});
