import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startEmulator } from '../../../../cli/terminal/start-emulator.ts';

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
});
afterEach(() => rmSync(project, { recursive: true }));

describe('start, in a project without oncehook-local,', () => {
  const installed = () => join(project, 'node_modules/oncehook');

  it('suggests installing a tarball, never a package name from a registry', async () => {
    await expect(startEmulator(project, [], installed())).rejects.toThrow(/: npm install --save-dev \.\/\S+\.tgz$/);
  });

  it('suggests the tarball next to the one that Oncehook was installed from', async () => {
    mkdirSync(installed(), { recursive: true });
    writeFileSync(join(project, 'package.json'), '{"dependencies":{"oncehook":"file:packed/oncehook-1.2.3.tgz"}}');

    await expect(startEmulator(project, [], installed())).rejects.toThrow(
      `npm install --save-dev ${join(project, 'packed/oncehook-local-1.2.3.tgz')}`,
    );
  });

  it('reports a truncated package.json', async () => {
    mkdirSync(installed(), { recursive: true });
    writeFileSync(join(project, 'package.json'), '{"dependencies":');

    await expect(startEmulator(project, [], installed())).rejects.toThrow(
      expect.objectContaining({ name: 'UserError', message: expect.stringMatching(/Cannot read .*package\.json: /) }),
    );
  });
});
