/** The README's commands in a fresh clone, with the oldest Node.js that it accepts. */
import { globSync } from 'node:fs';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { textOf } from '../../support/docs/pages.ts';
import { shell } from '../../support/packages/shell.ts';
import { startCommand } from '../../support/packages/start-command.ts';
import { expectDedupHit, OLDEST, useMachine } from './readers-machine.ts';

const machine = useMachine(OLDEST);
let clone: string;

beforeAll(async () => {
  clone = await machine.clone();
  // This variable makes npm omit development packages by default. The other setups install without it.
  await machine.run('NODE_ENV=production npm ci', clone);
});

it('starts the emulator and deduplicates an event', () => expectDedupHit(machine, clone));

it('synthesizes with a global cdk', async () => {
  const { devDependencies: versions } = JSON.parse(textOf('package.json'));
  await machine.run(`npm install --global aws-cdk@${versions['aws-cdk']}`);

  await machine.run('cdk synth --quiet --no-notices', clone);

  expect(globSync('cdk.out/*.template.json', { cwd: clone })).toHaveLength(1);
});

it("starts and deduplicates with npm's settings ignore-scripts and omit=optional", async () => {
  const env = { ...machine.env, npm_config_ignore_scripts: 'true', npm_config_omit: 'optional' };
  const run = (command: string) => shell(command, clone, env);

  await run('npm ci');

  await expectDedupHit({ ...machine, env, run }, clone);
});

it('still starts after the package is renamed, and send and npm test then give the remedy', async () => {
  const { env, run } = machine;
  await run('npm pkg set name=shop-hooks', clone);
  onTestFinished(async () => void (await run('npm pkg set name=oncehook', clone)));

  await using _running = await startCommand('npm start -- --port 0', 'Oncehook is ready', { cwd: clone, env });

  for (const command of ['node bin/oncehook.cjs send stripe invoice.paid', 'npm test']) {
    await expect(run(command, clone)).rejects.toThrow(/run npm pkg set name=oncehook\n$/);
  }
});
