import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';

const PROGRAM = resolve(import.meta.dirname, '../oncehook-local.cjs');

it('says in one line that a Node.js is too old', () => {
  const older =
    "Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.11.0' } });" +
    `require(${JSON.stringify(PROGRAM)})`;

  const { status, stdout, stderr } = spawnSync(process.execPath, ['-e', older], { encoding: 'utf8' });

  expect({ status, stdout, stderr }).toEqual({
    status: 1,
    stdout: '',
    stderr: 'oncehook: the local emulator needs Node 22 or later; this is 20.11.0\n',
  });
});
