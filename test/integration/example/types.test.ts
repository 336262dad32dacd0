import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { root } from '../../support/docs/pages.ts';

// `npm test` cannot check this folder, because it imports files that a clone's owner may delete.
it('these tests type-check against the example', () => {
  const args = ['node_modules/typescript/bin/tsc', '-p', import.meta.dirname];

  expect(spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });
});
