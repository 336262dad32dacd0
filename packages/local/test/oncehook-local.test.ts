import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';

const PROGRAM = resolve(import.meta.dirname, '../oncehook-local.cjs');

it.each(['20.11.0', '24.22.3', '25.9.0'])('the emulator exits with a one-line error on Node %s', (version) => {
  const older =
    `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } });` +
    `require(${JSON.stringify(PROGRAM)})`;

  const { status, stdout, stderr } = spawnSync(process.execPath, ['-e', older], { encoding: 'utf8' });

  expect({ status, stdout, stderr }).toEqual({
    status: 1,
    stdout: '',
    stderr: `oncehook: the local emulator needs Node 26 or later; this is ${version}\n`,
  });
});

it('the emulator exits on Windows and recommends WSL', () => {
  const windows = "data:text/javascript,Object.defineProperty(process, 'platform', { value: 'win32' })";
  const main = resolve(import.meta.dirname, '../main.ts');

  // The invalid port keeps the emulator from starting if the check is missing.
  const result = spawnSync(process.execPath, ['--import', windows, main, '--port', 'none'], { encoding: 'utf8' });

  expect(result).toMatchObject({ status: 1, stderr: expect.stringMatching(/^oncehook: .* Use WSL: \S+\n$/) });
});
