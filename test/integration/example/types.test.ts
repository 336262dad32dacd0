import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { root } from '../../support/docs/pages.ts';

// `npm test` cannot check this folder, because it imports files that a clone's owner may delete.
it('these tests type-check against the example', () => {
  const args = ['node_modules/typescript/bin/tsc', '-p', import.meta.dirname];

  expect(spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });
});

it("the owner's files compile by the rules of a new project", () => {
  const rulesOf = (project: string) => {
    const args = ['node_modules/typescript/bin/tsc', '--showConfig', '-p', project];
    const { compilerOptions } = JSON.parse(spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' }).stdout);
    return new Set(Object.keys(compilerOptions).filter((name) => compilerOptions[name] === true));
  };

  expect(rulesOf('.')).toContain('strict');
  expect(rulesOf('.')).toEqual(rulesOf('examples/basic'));
});
