import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { packageManifest } from '../../../scripts/package-manifest.ts';
import { root, textOf } from '../../support/docs/pages.ts';

const WITHOUT_TYPESCRIPT = '--no-strip-types';

/** Runs Node.js, which reports another version. */
function runAs(version: string, ...args: readonly string[]) {
  const preload = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  return spawnSync(process.execPath, ['--import', preload, ...args], { cwd: root, encoding: 'utf8' });
}

describe('in a clone', () => {
  it('synthesis and the CLI accept Node.js 26.0', () => {
    expect(runAs('26.0.0', 'bin/require-node.cjs')).toMatchObject({ status: 0, stderr: '' });
    expect(runAs('26.0.0', 'bin/oncehook.cjs', '--version')).toMatchObject({ status: 0, stderr: '' });
  });

  it('the CLI tells a Node.js without TypeScript support what it lacks', () => {
    expect(runAs('26.0.0', WITHOUT_TYPESCRIPT, 'bin/oncehook.cjs', '--version')).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/cannot run TypeScript.*nodejs\.org/),
    });
  });

  it.each([
    // The invalid port keeps the emulator from starting if the check is missing.
    'bin/oncehook.cjs start --port none',
    /^node (\S+)/.exec(JSON.parse(textOf('package.json')).scripts.start)?.[1],
    /^node (\S+)/m.exec(textOf('scripts/test.sh'))?.[1],
  ])('%s asks for Node.js 26', (command = '') => {
    expect(runAs('24.22.3', ...command.split(' '))).toMatchObject({
      status: 1,
      stderr: 'Oncehook needs Node 26 or later, and this is 24.22.3.\n',
    });
  });
});

it.each([
  ['24.22.3', { status: 1, stderr: 'Oncehook needs Node 26 or later, and this is 24.22.3.\n' }],
  ['26.0.0', { status: 0, stderr: '' }],
])('the package needs Node.js 26 but no TypeScript support, when it runs on %s', (version, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-package-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(root, 'bin/require-node.cjs'), join(folder, 'bin/require-node.cjs'));
  writeFileSync(join(folder, 'package.json'), JSON.stringify(packageManifest()));

  expect(runAs(version, WITHOUT_TYPESCRIPT, join(folder, 'bin/require-node.cjs'))).toMatchObject(expected);
});
