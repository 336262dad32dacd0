import { exec } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TEMPLATES } from '../../cli/init/templates.ts';
import { attach } from './inspector-client.ts';
import { startCommand } from './start-command.ts';
import { usersEnvironment } from './users-environment.ts';

const root = resolve(import.meta.dirname, '../..');
const folder = mkdtempSync(join(realpathSync(tmpdir()), 'oncehook-examples-'));
const env = {
  ...usersEnvironment,
  PATH: `${dirname(process.execPath)}:${usersEnvironment.PATH}`,
  NO_COLOR: '1',
  AWS_EC2_METADATA_DISABLED: 'true',
  npm_config_update_notifier: 'false',
};

/** Resolves with the command's output, or rejects with it. */
const run = (command: string, project = '.'): Promise<string> =>
  new Promise((resolve, reject) => {
    exec(command, { cwd: join(folder, project), env }, (error, stdout, stderr) =>
      error === null ? resolve(stdout + stderr) : reject(new Error(`${command} failed:\n${stdout}${stderr}`)),
    );
  });

async function start(project: string, flags = '') {
  const log = join(folder, `${project}.log`);
  const command = `npm start -- --port 0 ${flags} 2>&1 | tee -i '${log}'`;
  const output = (): string => readFileSync(log, 'utf8');
  return {
    ...(await startCommand(command, 'Oncehook is ready', { cwd: join(folder, project), env })),
    /** Waits for matching output and returns the first group. */
    async printed(pattern: RegExp): Promise<string> {
      await expect.poll(output, { timeout: 100_000 }).toMatch(pattern);
      return pattern.exec(output())?.[1] ?? '';
    },
  };
}

// The projects are npm workspaces, so that they share one install.
beforeAll(async () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const workspaces = Object.keys(TEMPLATES);
  const tarball = (name: string): string => `file:${root}/dist/${name}-${version}.tgz`;
  const dependencies = { oncehook: tarball('oncehook'), 'oncehook-local': tarball('oncehook-local'), jest: '30.5.2' };
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, workspaces, dependencies }));
  cpSync(join(root, 'dist/package'), join(folder, 'node_modules/oncehook'), { recursive: true });
  for (const name of workspaces)
    await run(`node node_modules/oncehook/bin/oncehook.cjs init ${name} --template ${name}`);
  rmSync(join(folder, 'node_modules'), { recursive: true });
  await run('npm install --prefer-offline --ignore-scripts --no-audit --no-fund');
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('testReceiver from the packed package', () => {
  it.each([
    ['stripe-billing', 'Vitest', /Tests +4 passed/],
    ['github-app', 'node:test', /pass 2/],
    ['stripe-postgres', 'PGlite', /pass [1-9]/],
  ])('passes the type check and the tests of %s with %s', async (project, _runner, summary) => {
    expect(await run('npm test', project)).toMatch(summary);
  });

  it('works in Jest with the default configuration', async () => {
    cpSync(join(import.meta.dirname, 'runners/receiver.jest.cjs'), join(folder, 'receiver.test.js'));

    expect(await run('npx jest receiver.test.js')).toContain('5 passed, 5 total');
  });
});

describe('npm start without an account', () => {
  it.each([
    ['stripe-billing', /receive +processed +stripe +invoice\.paid/],
    ['github-app', /"message":"issue triaged".*"issue":12[\s\S]*work +processed/],
  ])('applies the event from the README of %s', async (project, applied) => {
    const [send = ''] = /^npx oncehook send .*/m.exec(readFileSync(join(folder, project, 'README.md'), 'utf8')) ?? [];
    await using emulator = await start(project);

    await run(send, project);

    await emulator.printed(applied);
    await emulator.printed(/ (duplicate|in-progress) /);
    expect(await run('npx oncehook events list', project)).toContain('processed');
  });

  it('asks for a database in stripe-postgres', async () => {
    await expect(run('npm start -- --port 0', 'stripe-postgres')).rejects.toThrow('DATABASE_URL');
  });
});

it('start --inspect holds a TypeScript breakpoint past the timeout, and is ready again after a reload', async () => {
  const app = join(folder, 'basic/bin/app.ts');
  const handler = join(folder, 'basic/lambda/handlers/credit-invoice.ts');
  writeFileSync(app, readFileSync(app, 'utf8').replace('entry:', 'receiveTimeoutSeconds: 3, joinMs: 0, entry:'));
  await using emulator = await start('basic', '--inspect 0');

  /** @param listening matches the URL of the process to debug */
  async function debug(listening: RegExp, pauseMs: number): Promise<void> {
    using client = await attach(await emulator.printed(listening), handler, 'work.write');
    const response = run('npx oncehook send stripe invoice.paid', 'basic');
    expect(await client.evaluateAtBreakpoint('[event.type, amount].join()')).toBe('invoice.paid,4900');
    // The emulator is another process, so only real time can pass its timeout.
    await sleep(pauseMs);
    await client.resume();
    expect(await response).toContain('processed');
  }

  await debug(/receive +Debugger listening on (\S+)/, 3500);
  appendFileSync(handler, "console.log('edited');\n");
  await debug(/receive +Debugger listening.*receive +Debugger listening on (\S+)/s, 0);
});
