import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { listFiles } from '../../../../cli/terminal/list-files.ts';

it('omits generated files, also if the path of the folder looks like a pattern', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'oncehook [1]-'));
  for (const file of ['src/a.ts', 'package-lock.json', 'node_modules/b/c.js', 'src/cdk.out/d.json']) {
    mkdirSync(dirname(join(folder.path, file)), { recursive: true });
    writeFileSync(join(folder.path, file), '');
  }

  expect(listFiles(folder.path)).toEqual([join(folder.path, 'src/a.ts')]);
});
