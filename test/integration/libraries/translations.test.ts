/** A project with real translation libraries gets both notices of synthesis, and follows only those. The tests run in order. */
import { exec } from 'node:child_process';
import { appendFileSync, cpSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { unzipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from '../../support/docs/pages.ts';
import { createOutsideProject } from '../../support/packages/outside-project.ts';
import { startCommand } from '../../support/packages/start-command.ts';
import { usersEnvironment } from '../../support/packages/users-environment.ts';
import { folderWith } from '../../support/stack/a-project.ts';
import { followNotice } from '../../support/stack/follow-notice.ts';
import { runConsumerAsset } from './run-consumer-asset.ts';

const project = createOutsideProject(root);
const cwd = join(project.folder, 'app');
const ONCEHOOK = 'node ../node_modules/oncehook/bin/oncehook.cjs';
const SYNTH = 'node ../node_modules/aws-cdk/bin/cdk synth --strict --quiet --no-notices --no-lookups';
const GERMAN = 'Text: Danke, Viele Grüße';
const WAIT = { timeout: 120_000 };
const env = {
  ...usersEnvironment,
  PATH: `${dirname(process.execPath)}:${usersEnvironment.PATH}`,
  CDK_VALIDATION: 'false',
  CDK_DISABLE_CLI_TELEMETRY: 'true',
};
const run = async (command: string) => (await promisify(exec)(`${command} 2>&1`, { cwd, env })).stdout;
const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
const start = () => startCommand(`${ONCEHOOK} start --port 0`, 'Oncehook is ready', { cwd, env });

const NOTICES = ['texts.ts finds locales', 'texts.ts finds lambda/locales', 'deploys config/local.json'];
const noticesIn = (output: string) => output.match(/texts\.ts finds \S+|deploys [\w/.]+(?=, which git)/g) ?? [];

beforeAll(async () => {
  cpSync(join(import.meta.dirname, 'translations'), cwd, { recursive: true });
  folderWith({ '.gitignore': 'local.json', 'config/default.json': '{}', 'config/local.json': '"hunter2"' }, cwd);
  await run('git init && npm ci --ignore-scripts --prefer-offline --no-audit --no-fund');
});
afterAll(() => project[Symbol.dispose]());

it.each([
  ['cdk synth --strict', SYNTH],
  ['oncehook package', `${ONCEHOOK} package --out before`],
])('%s prints the notices, and succeeds', async (_name, command) => {
  const output = await run(command);

  expect(noticesIn(output)).toEqual(NOTICES);
  expect(output).not.toContain('hunter2');
});

it('the emulator prints each notice once, even after a reload', async () => {
  await using emulator = await start();

  appendFileSync(join(cwd, 'lambda/texts.ts'), "console.log('edited');\n");
  await expect.poll(emulator.output, WAIT).toContain('reloaded');

  expect(noticesIn(emulator.output())).toEqual(NOTICES);
});

describe('after following the notices', () => {
  beforeAll(async () => {
    const notices = (await run(SYNTH)).match(/texts\.ts finds .+?Keep keys/gs) ?? [];
    const before: Parameters<typeof followNotice>[1] = {
      code: read('lambda/texts.ts'),
      copyFiles: ['config/default.json'],
    };
    const { code, copyFiles } = notices.reduce((edited, notice) => followNotice(notice, edited), before);
    const app = read('app.ts').replace("['config']", JSON.stringify(copyFiles));
    folderWith({ 'lambda/texts.ts': code, 'app.ts': app }, cwd);
  });

  it("a project's test gets German text", async () => {
    expect(await run('node send-in-test.ts')).toContain(GERMAN);
  });

  it('the package has the translations, but not the ignored file, and there is no notice', async () => {
    expect(noticesIn(await run(`${ONCEHOOK} package --out after`))).toEqual([]);

    const names = globSync(`${cwd}/after/*.zip`).flatMap((file) => Object.keys(unzipSync(readFileSync(file))));

    expect(new Set(names.filter((name) => name.endsWith('.json')))).toEqual(
      new Set(['config/default.json', 'lambda/locales/de.json', 'locales/de/mail.json']),
    );
  });

  it('the emulator, and the asset in a read-only folder, give German text', async () => {
    await run(SYNTH);
    await using emulator = await start();
    const [template, state] = [
      join(cwd, 'cdk.out/Translations.template.json'),
      JSON.parse(read('.oncehook/local.json')),
    ];

    await run(`${ONCEHOOK} send shop paid`);

    await expect.poll(emulator.output, WAIT).toContain(GERMAN);
    expect(await runConsumerAsset(template, state, 'mail', 'Jürgen')).toContain(GERMAN);
  });
});
