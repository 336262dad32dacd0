import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, it } from 'vitest';
import { startCommand } from './start-command.ts';
import { usersEnvironment } from './users-environment.ts';

const root = resolve(import.meta.dirname, '../..');
const folder = mkdtempSync(join(tmpdir(), 'oncehook-init-'));
const project = join(folder, 'my-webhooks');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** With a Node.js that is new enough. */
const env = {
  ...usersEnvironment,
  PATH: `${dirname(process.execPath)}:${usersEnvironment.PATH}`,
  npm_config_prefer_offline: 'true',
  AWS_EC2_METADATA_DISABLED: 'true',
};

async function run(command: string, cwd = project) {
  const child = spawn(command, { shell: true, detached: true, cwd, env });
  child.stdin.end();
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code, said: stdout + stderr };
}

/** Each command of the project's README, with what it says. */
const START = ['npm start', 'Oncehook is ready'] as const;
const ALONE = { 'npm install': 'added ', 'npm test': 'pass 1' };
const WHILE_IT_RUNS = {
  'npx oncehook send stripe invoice.paid --times 2': '2 responses: 1 processed, 1 duplicate',
  'npx oncehook stats': 'Dedup hits: 1 (',
};
/** As far as one comes without an account. */
const IN_AWS = {
  'npx cdk bootstrap': 'Unable to resolve AWS account',
  'npx cdk deploy': 'Unable to resolve AWS account',
  'npx oncehook secret set stripe --stack Webhooks': 'No AWS Region',
  'npx oncehook stats --stack Webhooks': 'No AWS Region',
};

describe('a project made by init', () => {
  it('names no command that is not run here', async () => {
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    // A path alone may be taken for a command: npx looks for `<where npm keeps its commands>/<path>` first.
    const tarball = join(root, `dist/oncehook-${version}.tgz`);
    expect(await run(`npx --yes --package=${tarball} oncehook init my-webhooks`, folder)).toMatchObject({ code: 0 });

    const readme = readFileSync(join(project, 'README.md'), 'utf8');
    const blocks = [...readme.matchAll(/```sh\n([^`]+)```/g)].flatMap(([, lines = '']) => lines.trim().split('\n'));
    const spans = [...readme.matchAll(/`(np[mx] [^`]+)`/g)].map(([, span = '']) => span);
    expect([...blocks, ...spans].toSorted()).toEqual(
      [START[0], ...Object.keys({ ...ALONE, ...WHILE_IT_RUNS, ...IN_AWS })].toSorted(),
    );
  });

  it('does at once what each command of its README says', async () => {
    const say = async (commands: Readonly<Record<string, string>>) => {
      for (const [command, answer] of Object.entries(commands)) expect((await run(command)).said).toContain(answer);
    };

    await say(ALONE);
    {
      await using _running = await startCommand(`${START[0]} -- --port 0`, START[1], { cwd: project, env });
      await say(WHILE_IT_RUNS);
    }
    await say(IN_AWS);
  });
});
