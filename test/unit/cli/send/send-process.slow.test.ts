import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listenOnLoopback } from '../../../../packages/local/base/loopback-server.ts';
import { runCli } from '../../../support/cli/cli-process.ts';
import { folderWith } from '../../../support/stack/a-project.ts';
import { type ReceiverServer, SECRETS, startReceiver } from '../receiver-server.ts';
import { createStateFile, type StateFile } from '../state-file.ts';

let receiver: ReceiverServer;
let state: StateFile;
beforeAll(async () => {
  receiver = await startReceiver();
  state = createStateFile({ apiUrl: receiver.url });
});
afterAll(async () => {
  state.remove();
  await receiver.close();
});

const send = (...args: readonly string[]) => runCli(['send', ...args], { env: { ONCEHOOK_STATE_FILE: state.file } });
const PROGRAM = new URL('../../../../bin/oncehook.cjs', import.meta.url);

describe('oncehook send, as a process', () => {
  it('prints the package version with --version', async () => {
    const { version } = JSON.parse(readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8'));

    expect(await runCli(['--version'])).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
  });

  it('has an executable entry file', () => {
    const mode = statSync(PROGRAM).mode;

    expect(mode & 0o111).toBe(0o111);
  });

  it('sends ten concurrent deliveries, of which one is processed and nine are duplicates', async () => {
    const run = await send('stripe', 'invoice.paid', '--times', '10', '--concurrency', '10');

    const lines = run.stdout.trimEnd().split('\n');
    const eventId = /^event (evt_[0-9a-f]{24}) to /.exec(lines[0] ?? '')?.[1] ?? 'none';
    expect(run).toMatchObject({ code: 0, stderr: '' });
    expect(lines.at(-1)).toBe('10 responses: 1 processed, 9 duplicate');
    expect(lines.filter((line) => line.includes(`  ${eventId}  `))).toHaveLength(10);
  });

  it.each([
    ['stripe', 'invoice.paid'],
    ['github', 'push'],
    ['bazaar', 'slip.credited'],
  ])('signs a sample of %s %s so that the official SDK accepts it', async (source, type) => {
    const run = await send(source, type, '--json');

    expect(run.code).toBe(0);
    expect(JSON.parse(run.stdout.split('\n')[0] ?? '')).toMatchObject({ status: 200, outcome: 'processed' });
  });

  it.each(Object.keys(SECRETS))('gets a 401 from the %s source with --tamper', async (source) => {
    const type = { stripe: 'invoice.paid', github: 'push', bazaar: 'slip.credited' }[source] ?? '';

    const run = await send(source, type, '--tamper', '--times', '2');

    expect(run.code).toBe(0);
    expect(run.stdout).toContain('2 responses: 2 unauthenticated');
  });

  it('sends standard input unchanged with --file -', async () => {
    const body = '{ "id":"evt_mine",\t"type":"invoice.paid" , "big": 12345678901234567890 }\r\n';

    const run = await runCli(['send', 'stripe', 'invoice.paid', '--file', '-'], {
      stdin: body,
      env: { ONCEHOOK_STATE_FILE: state.file },
    });

    expect(run).toMatchObject({ code: 0, stderr: '' });
    expect(receiver.deliveries.at(-1)?.body.toString()).toBe(body);
    expect(run.stdout).toMatch(/^event evt_mine to /);
  });

  it('suggests starting the emulator if it is not running', async () => {
    const run = await runCli(['send', 'stripe', 'invoice.paid'], {
      env: { ONCEHOOK_STATE_FILE: join(state.folder, 'absent.json') },
    });

    expect(run).toEqual({
      code: 1,
      stdout: '',
      stderr: 'oncehook: The local emulator is not running. Run npx oncehook start, or pass --url URL.\n',
    });
  });

  it('reports a refused connection in one line', async () => {
    const server = createServer();
    const gone = createStateFile({ apiUrl: `http://127.0.0.1:${await portOfClosed(server)}` });

    const run = await runCli(['send', 'stripe', 'invoice.paid', '--times', '5', '--concurrency', '5'], {
      env: { ONCEHOOK_STATE_FILE: gone.file },
    });

    gone.remove();
    expect(run.code).toBe(1);
    expect(run.stderr).toMatch(
      /^oncehook: 127\.0\.0\.1:\d+ refused the connection. Run npx oncehook start, with the same options as before, such as --data.\n$/,
    );
  });

  it('sends to another receiver with a secret from standard input', async () => {
    const run = await runCli(
      ['send', 'stripe', 'invoice.paid', '--url', `${receiver.url}/webhooks/stripe`, '--secret-stdin'],
      { stdin: `${SECRETS.stripe}\n`, env: { ONCEHOOK_STATE_FILE: join(state.folder, 'absent.json') } },
    );

    expect(run).toMatchObject({ code: 0, stderr: '' });
  });

  it('loads the sources from the module in ONCEHOOK_ENTRY', async () => {
    const file = join(state.folder, 'sources.ts');
    const oncehook = new URL('../../../../lambda/oncehook.ts', import.meta.url).href;
    writeFileSync(
      file,
      `import { defineSources, stripe } from '${oncehook}';
       export const sources = defineSources({ till: { provider: stripe(), on: { 'invoice.paid': async () => undefined } } });`,
    );

    const run = await runCli(['send', 'stripe', 'invoice.paid'], {
      env: { ONCEHOOK_STATE_FILE: state.file, ONCEHOOK_ENTRY: file },
    });

    expect(run).toMatchObject({ code: 1, stderr: 'oncehook: Unknown source. Available sources: till.\n' });
  });

  it("names the project's root if the entry misses a file in a subfolder, and sends from there", async () => {
    const root = folderWith({
      'package.json': '{}',
      'emails/a.txt': '',
      'webhooks.ts': `import { defineSources, stripe } from 'oncehook'; require('fs').readFileSync('emails/a.txt');
        export const sources = defineSources({ stripe: { provider: stripe(), on: { 'invoice.paid': async () => {} } } });`,
    });
    const env = { ONCEHOOK_STATE_FILE: state.file, ONCEHOOK_ENTRY: join(root, 'webhooks.ts') };
    const sendIn = (cwd: string) => runCli(['send', 'stripe', 'invoice.paid'], { cwd, env });

    const { stderr } = await sendIn(join(root, 'emails'));

    const [, advised = ''] = /ENOENT.*project's root, (.+)\.\n/.exec(stderr) ?? [];
    expect(await sendIn(advised)).toMatchObject({ code: 0, stderr: '' });
  });

  it('reports an error thrown by the sources module, without a stack trace', async () => {
    const file = join(state.folder, 'broken.ts');
    writeFileSync(file, 'throw new Error("half\\nwritten");');

    const run = await runCli(['send', 'stripe', 'invoice.paid'], { env: { ONCEHOOK_ENTRY: file } });

    expect(run).toEqual({
      code: 1,
      stdout: '',
      stderr: `oncehook: Cannot load ${file}: half written (if it reads environment variables at import, set them for this command)\n`,
    });
  });

  it('names the sources module by its path, not its compiled code, if one of its imports fails', async () => {
    const file = join(state.folder, 'broken.ts');
    writeFileSync(file, 'await import(["./rates", "ts"].join("."));');

    const { stderr } = await runCli(['send', 'stripe', 'invoice.paid'], { env: { ONCEHOOK_ENTRY: file } });

    expect(stderr).toContain(`Failed to resolve module specifier "./rates.ts" from "${file}"`);
  });
});

async function portOfClosed(server: ReturnType<typeof createServer>): Promise<number> {
  const port = await listenOnLoopback(server as never, 0);
  await new Promise((resolve) => server.close(resolve));
  return port;
}
