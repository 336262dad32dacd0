import {
  appendFileSync,
  cpSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import Stripe from 'stripe';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { closeServer, listenOnLoopback } from '../../packages/local/http/loopback-server.ts';
import { blocksOf, commandsOf, root } from '../unit/docs/pages.ts';
import { attach } from './inspector-client.ts';
import { projectEnvironment as env, shell } from './shell.ts';
import { startCommand } from './start-command.ts';
import { mirrorSubscriptions } from './stripe-mirror.ts';

const PROJECTS = [
  { name: 'basic', flags: '', stack: 'Webhooks' },
  { name: 'forward', flags: '--forward https://shop.example.com/billing', stack: 'Webhooks' },
  { name: 'stripe-billing', flags: '--template stripe-billing', stack: 'StripeBilling' },
  { name: 'stripe-postgres', flags: '--template stripe-postgres', stack: 'StripePostgres' },
  { name: 'github-app', flags: '--template github-app', stack: 'GitHubApp' },
];

const folder = mkdtempSync(join(realpathSync(tmpdir()), 'oncehook-examples-'));
const run = (command: string, project: string): Promise<string> => shell(command, join(folder, project));
const read = (project: string, file: string): string => readFileSync(join(folder, project, file), 'utf8');

/** Adds a file until the end of the test. */
function addFile(path: string, content: string): void {
  writeFileSync(join(folder, path), content, { flag: 'wx' });
  onTestFinished(() => rmSync(join(folder, path)));
}

async function start(project: string, flags = '') {
  const cwd = join(folder, project);
  const emulator = await startCommand(`npm start -- --port 0 ${flags}`, 'Oncehook is ready', { cwd, env });
  return {
    ...emulator,
    /** Waits for matching output and returns the first group. */
    async printed(pattern: RegExp): Promise<string> {
      await expect.poll(emulator.output, { timeout: 100_000 }).toMatch(pattern);
      return pattern.exec(emulator.output())?.[1] ?? '';
    },
  };
}

// Simulate another machine: create each project's lockfile, move the project, and install with an empty cache.
beforeAll(async () => {
  for (const { name, flags } of PROJECTS) {
    const created = join(folder, 'created', name);
    await shell(`npm run init -- '${created}' ${flags}`, root);
    // With stale cached metadata, npm omits optional packages from the lockfile, and `npm ci` then rejects it.
    await shell('npm install --package-lock-only --prefer-offline=false', created);
    renameSync(created, join(folder, name));
    await run('npm ci --cache ../cache', name);
  }
}, 900_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.each(PROJECTS)('the moved $name project', ({ name, stack }) => {
  it('installs Oncehook from its own folder and passes its tests', async () => {
    const { packages } = JSON.parse(read(name, 'package-lock.json'));

    expect(packages['node_modules/oncehook'].resolved).toMatch(/^file:vendor\//);
    expect(packages['node_modules/oncehook-local'].resolved).toMatch(/^file:vendor\//);
    expect((await run('ls vendor', name)).includes('oncehook-postgres-')).toBe(name === 'forward');
    expect(await run('npm test', name)).toMatch(/pass [1-9]|Tests +\d+ passed/);
  });

  it('has a live stage whose alarms notify alarmEmail, and the output that its README names', async () => {
    const context = JSON.stringify({ stage: 'live', alarmEmail: 'on-call@example.com' });

    const synthesize = `CDK_VALIDATION=false CDK_OUTDIR=../live CDK_CONTEXT_JSON='${context}' node bin/app.ts`;
    if (name === 'forward') {
      await expect(run(synthesize, name)).rejects.toThrow('forward() needs an absolute https:// URL');
      const entry = read(name, 'lambda/webhooks.ts').replace("live: ''", "live: 'https://shop.example.com/live'");
      writeFileSync(join(folder, name, 'lambda/webhooks.ts'), entry);
    }

    await run(synthesize, name);

    const template = read('live', `${stack}-live.template.json`);
    expect(template).toContain('"Endpoint": "on-call@example.com"');
    expect(template).toContain('"STAGE": "live"');
    expect(Object.keys(JSON.parse(template).Outputs)).toContain(/\w*WebhookUrl\w*/.exec(read(name, 'README.md'))?.[0]);
  });
});

it("the README's handler compiles in the README's project", async () => {
  addFile('basic/lambda/readme.ts', blocksOf('README.md').find(({ language }) => language === 'ts')?.code ?? '');

  expect(await run('npx tsc --listFiles', 'basic')).toContain('node_modules/stripe/');
});

it('stripe-postgres limits the database connections of both its worker and its consumer', async () => {
  await run('CDK_VALIDATION=false CDK_OUTDIR=../limits node bin/app.ts', 'stripe-postgres');

  // The concurrency limit of 2 belongs to the history queue's mapping.
  const limits = read('limits', 'StripePostgres.template.json').match(/(?<="MaximumConcurrency": )\d+/g);
  expect(limits?.toSorted()).toEqual(['2', '5', '5']);
});

it('npm test rejects Drizzle queries that are not awaited', async () => {
  addFile(
    'stripe-postgres/lambda/unawaited.ts',
    `import { db } from './db.ts'; import { revenue } from './schema.ts';
     export const handler = db.handler(async (_event, work) => {
       work.tx.delete(revenue);
       void work.tx.delete(revenue);
       [1].forEach(async () => await work.tx.delete(revenue));
       await work.tx.delete(revenue);
     });`,
  );

  const failure = await run('npm test', 'stripe-postgres').then(() => '', String);

  expect(failure.match(/(?<=unawaited\.ts:)\d+/g)?.toSorted()).toEqual(['3', '4', '5']);
});

it('testReceiver works in Jest with the default configuration', async () => {
  // Run Jest in a subfolder of the project, so that it can import the project's installed packages.
  cpSync(join(import.meta.dirname, 'runners/receiver.jest.cjs'), join(folder, 'stripe-billing/jest/receiver.test.js'));
  addFile('stripe-billing/jest/package.json', JSON.stringify({ dependencies: { jest: '30.5.2' } }));

  expect(await run('npm install --ignore-scripts && npx jest', 'stripe-billing/jest')).toContain('5 passed, 5 total');
});

describe('npm start without an account', () => {
  it("runs the local commands in the basic project's README", async () => {
    const commands = commandsOf('cli/init/project/README.md').filter((line) => /^npx oncehook(?!.*--stack)/.test(line));
    await using _emulator = await start('basic');

    expect(await run(commands.join(' && '), 'basic')).toMatch(/1 processed, 1 duplicate.*Dedup hits: 1 \(/s);
  });

  it("forwards a duplicated event once, to the local route, with a signature that Stripe's SDK accepts", async () => {
    const secret = 'whsec_of_the_local_application';
    const received: string[] = [];
    const route = createServer(async (request, response) => {
      const signature = request.headers['stripe-signature'] ?? '';
      received.push(`${request.url} ${Stripe.webhooks.constructEvent(await text(request), signature, secret).type}`);
      response.end();
    });
    const url = `http://127.0.0.1:${await listenOnLoopback(route, 0)}`;
    onTestFinished(() => closeServer(route));
    const entry = read('forward', 'lambda/webhooks.ts')
      .replace('http://localhost:3000', url)
      .replaceAll('https://shop.example.com', `${url}/deployed`);
    writeFileSync(join(folder, 'forward/lambda/webhooks.ts'), entry);
    writeFileSync(join(folder, 'forward/.oncehook/secrets.json'), JSON.stringify({ app: secret }));
    await using emulator = await start('forward');

    await run('npx oncehook send stripe invoice.paid --times 2', 'forward');

    await emulator.printed(/work +processed/);
    await emulator.printed(/ (duplicate|in-progress) /);
    expect(received).toEqual(['/billing invoice.paid']);
  });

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

  it('fails in the stripe-postgres project with an error that asks for DATABASE_URL', async () => {
    await expect(run('npm start -- --port 0', 'stripe-postgres')).rejects.toThrow('DATABASE_URL');
  });
});

it.each(['stripe-billing', 'stripe-postgres'])(
  '%s ends with the same subscription states as Stripe under faults, but not without serialize',
  async (project) => {
    const result = await mirrorSubscriptions(join(folder, project), env, project === 'stripe-postgres');

    expect(result).toMatchObject({ wrong: 0, kills: 6 });
    expect(result.wrongWithoutSerialize).toBeGreaterThan(0);
  },
  600_000,
);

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
    // Sleep in real time to outlast the function timeout. The emulator is a separate process, so its clock cannot be
    // mocked.
    await sleep(pauseMs);
    await client.resume();
    expect(await response).toContain('processed');
  }

  await debug(/receive +Debugger listening on (\S+)/, 3500);
  appendFileSync(handler, "console.log('edited');\n");
  await debug(/receive +Debugger listening.*receive +Debugger listening on (\S+)/s, 0);
});
