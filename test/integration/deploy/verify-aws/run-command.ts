/** Runs `npm run verify:aws`, and the programs that prepare and observe its account. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { inject } from 'vitest';

const root = resolve(import.meta.dirname, '../../../..');

const run = async (env: NodeJS.ProcessEnv, program: string, ...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(program, args, { cwd: tmpdir(), env })).stdout;

export const account = (env: NodeJS.ProcessEnv, action: 'add_stack' | 'await_deployment' | 'inventory') =>
  run(env, join(inject('pythonPrograms'), 'python'), join(import.meta.dirname, 'account.py'), action);

export const inventory = async (env: NodeJS.ProcessEnv): Promise<unknown> =>
  JSON.parse(await account(env, 'inventory'));

/** Bootstraps the account, adds a user's own stack, and returns the inventory. */
export async function prepareAccount(env: NodeJS.ProcessEnv): Promise<unknown> {
  const cdk = join(root, 'node_modules/.bin/cdk');
  await Promise.all([
    run(env, cdk, 'bootstrap', 'aws://111122223333/eu-central-1', '--no-notices'),
    account(env, 'add_stack'),
  ]);
  return inventory(env);
}

/** The command has its own process group, as it does in a terminal. */
export function startVerify(env: NodeJS.ProcessEnv, report: string, flags: readonly string[]) {
  const args = ['run', '--silent', 'verify:aws', '--', '--no-build', '--report', report, ...flags];
  const child = spawn('npm', args, { cwd: root, env, detached: true });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  return {
    ended: once(child, 'close').then(() => ({ status: child.exitCode, output })),
    output: () => output,
    pressCtrlC: () => process.kill(-Number(child.pid), 'SIGINT'),
  };
}
