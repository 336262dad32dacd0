/** Runs every code block of the tutorial. Only the project's location and the emulator's port differ from the page. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { projectEnvironment, shell } from '../package/shell.ts';
import { startCommand } from '../package/start-command.ts';
import { blocksOf, root } from '../unit/docs/pages.ts';
import { type DeployTarget, startEmulator } from './deploy-target.ts';

const POLLING = { interval: 500, timeout: 100_000 };
const folder = mkdtempSync(join(tmpdir(), 'oncehook-tutorial-'));
let cwd = root;
let emulator: Awaited<ReturnType<typeof startCommand>> | undefined;
let aws: DeployTarget | undefined;

afterAll(async () => {
  await emulator?.[Symbol.asyncDispose]();
  await aws?.close();
  rmSync(folder, { recursive: true, force: true });
});

async function run(command: string): Promise<string> {
  if (/ cdk | --stack /.test(command)) {
    aws ??= await startEmulator();
    // Avoid prompts by disabling CDK's approval step and passing a secret on stdin.
    const env = { ...aws.environment, CDK_REQUIRE_APPROVAL: 'never', CDK_NOTICES: 'false' };
    return shell(command, cwd, env, `whsec_${randomBytes(16).toString('hex')}`);
  }
  if (command.startsWith('cd ')) cwd = command.slice('cd '.length);
  else if (command === 'npm start') {
    emulator = await startCommand('npm start -- --port 0', 'Oncehook is ready', { cwd, env: projectEnvironment });
  } else return shell(command, cwd);
  return '';
}

async function runCommands(block: string): Promise<void> {
  for (const step of block.replaceAll('../my-webhooks', join(folder, 'my-webhooks')).split(/\n(?=[^#])/)) {
    const [command = '', output = ''] = step.trim().split('\n# ');
    // A redriven event is applied asynchronously.
    if (command === 'node scan.js') await expect.poll(() => run(command), POLLING).toContain(output);
    else expect(await run(command), command).toContain(output);
  }
}

async function applyDiff(block: string): Promise<void> {
  const [header = '', ...lines] = block.split('\n');
  const file = join(cwd, header.slice('--- '.length));
  const side = (sign: string) => lines.flatMap((line) => (line.startsWith(sign) ? line.slice(1) : [])).join('\n');
  const text = readFileSync(file, 'utf8');
  const printed = emulator?.output().length;
  expect(text).toContain(side('-'));

  writeFileSync(file, text.replace(side('-'), side('+')));
  if (emulator !== undefined)
    await expect.poll(() => emulator?.output().slice(printed), POLLING).toMatch(/work reloaded|stack updated/);
}

it('the tutorial works as printed, from init to a deployed stack', { timeout: 900_000 }, async () => {
  for (const { language, file, code } of blocksOf('docs/guides/tutorial.md')) {
    if (file !== undefined) writeFileSync(join(cwd, file), code);
    else if (language === 'diff') await applyDiff(code);
    else if (language === 'sh') await runCommands(code);
    else expect.unreachable(`Cannot run this block:\n${code}`);
  }

  expect(aws, 'the tutorial reached the deployment').toBeDefined();
});
