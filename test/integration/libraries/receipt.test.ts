/** A consumer makes a receipt from its own files, with real libraries, in a monorepo whose CDK app is in `infra/`. */
import { exec } from 'node:child_process';
import { cpSync, globSync, readFileSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { unzipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { listenOnLoopback } from '../../../packages/local/base/loopback-server.ts';
import { root } from '../../support/docs/pages.ts';
import { createOutsideProject } from '../../support/packages/outside-project.ts';
import { startCommand } from '../../support/packages/start-command.ts';
import { usersEnvironment } from '../../support/packages/users-environment.ts';
import { runConsumerAsset } from './run-consumer-asset.ts';

const project = createOutsideProject(root);
const [hooks, infra] = [join(project.folder, 'hooks'), join(project.folder, 'infra')];
const ONCEHOOK = `node "${project.folder}/node_modules/oncehook/bin/oncehook.cjs"`;
const WAIT = { timeout: 120_000 };
const env = {
  ...usersEnvironment,
  PATH: `${dirname(process.execPath)}:${usersEnvironment.PATH}`,
  CDK_VALIDATION: 'false',
  MAIL_API_URL: '',
};
const run = async (command: string, cwd = hooks) => (await promisify(exec)(command, { cwd, env })).stdout;

const mails: unknown[] = [];
const api = createServer(async (request, response) => {
  mails.push(await json(request));
  response.end();
});
let pdf = '';

beforeAll(async () => {
  cpSync(join(import.meta.dirname, 'receipt'), project.folder, { recursive: true });
  await run('npm ci --ignore-scripts --prefer-offline --no-audit --no-fund');
  env.MAIL_API_URL = `http://127.0.0.1:${await listenOnLoopback(api, 0)}`;
  pdf = await run(
    `node -e "const { renderPdf } = await import('./lambda/mail.ts'); process.stdout.write((await renderPdf('Jürgen')).toString('base64'))"`,
  );
  expect(atob(pdf)).toMatch(/^%PDF.*\/Subtype \/Image/s);
});
afterAll(() => {
  api.close();
  project[Symbol.dispose]();
});

async function expectReceipt() {
  await expect.poll(() => mails.length, WAIT).toBeGreaterThan(0);
  const attachments = [{ content: pdf }, { content: readFileSync(join(hooks, 'assets/terms.pdf'), 'base64') }];
  expect(mails.splice(0)).toMatchObject([{ subject: 'Ihre Quittung', text: 'Danke schön, Jürgen!', attachments }]);
}

it("a project's test sends the receipt", async () => {
  await run('NODE_ENV=production node send-in-test.ts');

  await expectReceipt();
});

it('oncehook package has the files in each function that runs the code', async () => {
  await run(`${ONCEHOOK} package --out package`, infra);

  const logos = globSync(`${infra}/package/**/*.zip`).map((file) => unzipSync(readFileSync(file))['assets/logo.png']);

  expect(logos.filter(Boolean)).toEqual(Array(3).fill(new Uint8Array(readFileSync(join(hooks, 'assets/logo.png')))));
});

describe('with the emulator', () => {
  let emulator: Awaited<ReturnType<typeof startCommand>>;
  const state = () => JSON.parse(readFileSync(join(infra, '.oncehook/local.json'), 'utf8'));
  beforeAll(async () => {
    emulator = await startCommand(`${ONCEHOOK} start --port 0`, 'Oncehook is ready', { cwd: infra, env });
    return () => emulator[Symbol.asyncDispose]();
  });

  it("send fails in the CDK app's folder, and its remedy sends the receipt", async () => {
    const send = `${ONCEHOOK} send shop paid --times 2`;
    const message = await run(send, infra).catch(String);
    const [link = ''] = /ln -s .+/.exec(message) ?? [];
    await run(link.replaceAll('PATH', 'assets'), infra);
    onTestFinished(() => unlinkSync(join(infra, 'assets')));

    expect(await run(send, infra)).toContain('1 processed, 1 duplicate');

    await expectReceipt();
  });

  it('the asset sends the receipt, as an unprivileged user in a read-only folder', async () => {
    await run('CDK_OUTDIR=cdk.out node app.ts', infra);
    const template = join(infra, 'cdk.out/Receipts.template.json');

    const stdout = await runConsumerAsset(template, state(), 'receipt', 'Jürgen');

    expect(stdout).toContain('"outcome":"processed"');
    await expectReceipt();
  });

  it('an event from the console uses a changed, a deleted and an added template, and no write is reported', async () => {
    const file = join(hooks, 'emails/receipt/subject.pug');
    const url = new URL('api/send', state().consoleUrl);
    const body = JSON.stringify({ source: 'shop', type: 'paid', eventId: '', body: '', times: 1 });

    for (const subject of ['Beleg', undefined, 'Rechnung']) {
      const printed = emulator.output().length;
      if (subject === undefined) rmSync(file);
      else writeFileSync(file, `| ${subject}`);
      await expect.poll(() => emulator.output().slice(printed), WAIT).toContain('consume reloaded');
      const response = await fetch(url, { method: 'POST', headers: { origin: url.origin }, body });

      expect(response.status, await response.text()).toBe(200);
      await expect.poll(() => mails.length, WAIT).toBe(1);
      expect(Object(mails.pop()).subject).toBe(subject);
    }
    expect(emulator.output()).not.toContain('os.tmpdir()');
  });
});
