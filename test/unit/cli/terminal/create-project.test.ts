import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createProject } from '../../../../cli/terminal/create-project.ts';

const root = resolve(import.meta.dirname, '../../../..');
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const write = (file: string, text: string): void => {
  mkdirSync(join(folder, file, '..'), { recursive: true });
  writeFileSync(join(folder, file), text);
};
const filesThere = () => globSync('**/*.*', { cwd: folder, dot: true } as object).toSorted();
const manifestOf = (project: string) => JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));

function install(spec: string): string {
  const installed = join(folder, 'npx/node_modules/oncehook');
  write('npx/package.json', JSON.stringify({ dependencies: { oncehook: spec } }));
  cpSync(join(root, 'cli/init/project'), join(installed, 'cli/init/project'), { recursive: true });
  return installed;
}

describe('a new project', () => {
  it('has the tree of this repository, with one source, one handler and one test', () => {
    createProject(join(folder, 'Shop Hooks'), root, '1.2.3');

    const project = join(folder, 'Shop Hooks');
    expect(globSync('**/*.{ts,json,md}', { cwd: project }).toSorted()).toEqual([
      'README.md',
      'bin/app.ts',
      'cdk.json',
      'lambda/handlers/credit-invoice.ts',
      'lambda/webhooks.ts',
      'package.json',
      'test/credit-invoice.test.ts',
      'tsconfig.json',
    ]);
    expect(readFileSync(join(project, '.gitignore'), 'utf8')).toContain('node_modules/');
    expect(manifestOf(project)).toMatchObject({
      name: 'shop-hooks',
      dependencies: { oncehook: '^1.2.3' },
      devDependencies: { 'oncehook-local': '^1.2.3' },
    });
  });

  it('installs the files that the command itself was installed from', () => {
    createProject(join(folder, 'mine'), install('file:../packed/oncehook-1.2.3.tgz'), '1.2.3');

    expect(manifestOf(join(folder, 'mine'))).toMatchObject({
      dependencies: { oncehook: 'file:../packed/oncehook-1.2.3.tgz' },
      devDependencies: { 'oncehook-local': 'file:../packed/oncehook-local-1.2.3.tgz' },
    });
  });

  it('uses the git URL and the embedded emulator of a git install', () => {
    const project = join(folder, 'mine');
    write('npx/node_modules/oncehook/local/oncehook-local.cjs', '');

    createProject(project, install('git+file:///src/oncehook#main'), '1.2.3');

    expect(manifestOf(project).dependencies.oncehook).toBe('git+file:///src/oncehook#main');
    expect(manifestOf(project).allowScripts).toMatchObject({ 'git+file:///src/oncehook': true });
    expect(manifestOf(project).devDependencies).not.toHaveProperty('oncehook-local');
    expect(readFileSync(join(project, 'test/credit-invoice.test.ts'), 'utf8')).toContain("'oncehook/local/testing'");
  });

  it('may be in a folder that has other files', () => {
    write('LICENSE.md', 'mine');

    createProject(folder, root, '1.2.3');

    expect(existsSync(join(folder, 'bin/app.ts'))).toBe(true);
    expect(readFileSync(join(folder, 'LICENSE.md'), 'utf8')).toBe('mine');
  });

  it.each([
    ['a file of it', ['package.json', 'test/credit-invoice.test.ts']],
    ['a file where it has a folder', ['lambda']],
  ])('is not begun where there is %s, which is named', (_what, files) => {
    for (const file of files) write(file, 'mine');
    const before = filesThere();

    expect(() => createProject(folder, root, '1.2.3')).toThrow(
      `these files exist: ${files.map((file) => join(folder, file)).join(', ')}. Choose another folder.`,
    );
    expect(filesThere()).toEqual(before);
  });
});
