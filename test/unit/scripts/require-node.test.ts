import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { packageManifest } from '../../../scripts/package-manifest.ts';
import { root, textOf } from '../../support/docs/pages.ts';

const WITHOUT_TYPESCRIPT = '--no-experimental-strip-types';

/** Runs Node.js, which reports another version. */
function runAs(version: string, ...args: readonly string[]) {
  const preload = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  return spawnSync(process.execPath, ['--import', preload, ...args], { cwd: root, encoding: 'utf8' });
}

describe('in a clone', () => {
  it('synthesis and the CLI accept Node.js 22.18', () => {
    expect(runAs('22.18.0', 'bin/require-node.cjs')).toMatchObject({ status: 0, stderr: '' });
    expect(runAs('22.18.0', 'bin/oncehook.cjs', '--version')).toMatchObject({ status: 0, stderr: '' });
  });

  it('the CLI tells a Node.js without TypeScript support what it lacks', () => {
    expect(runAs('24.0.0', WITHOUT_TYPESCRIPT, 'bin/oncehook.cjs', '--version')).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/cannot run TypeScript.*nodejs\.org.*npx/),
    });
  });

  it.each([
    // The invalid port keeps the emulator from starting if the check is missing.
    'bin/oncehook.cjs start --port none',
    ...['prestart', 'pretest'].map((name) => /^node (\S+)/.exec(JSON.parse(textOf('package.json')).scripts[name])?.[1]),
  ])('%s asks for Node.js 24, and says how to get it', (command = '') => {
    expect(runAs('22.18.0', ...command.split(' '))).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/need Node 24 or later, and this is 22\.18\.0\. Run npm ci/),
    });
  });
});

it.each([
  ['18.20.0', { status: 1, stderr: 'Oncehook needs Node 20 or later, and this is 18.20.0.\n' }],
  ['20.0.0', { status: 0, stderr: '' }],
])('the package needs Node.js 20 but no TypeScript support, when it runs on %s', (version, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-package-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(root, 'bin/require-node.cjs'), join(folder, 'bin/require-node.cjs'));
  writeFileSync(join(folder, 'package.json'), JSON.stringify(packageManifest()));

  expect(runAs(version, WITHOUT_TYPESCRIPT, join(folder, 'bin/require-node.cjs'))).toMatchObject(expected);
});
