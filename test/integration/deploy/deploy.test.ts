import { execFileSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { audit, click, expectText, launchBrowser, openPage, search } from '../../support/console/browser.ts';
import { runConsole } from '../../support/console/console-process.ts';
import { seedModules } from '../../support/packages/seed-modules.ts';
import { projectEnvironment } from '../../support/packages/shell.ts';
import { type DeployTarget, startEmulator } from './deploy-target.ts';
import { deployedApp, POLLING } from './deployed-app.ts';
import { addShop, moveToRoot } from './operated-shop.ts';
import { describeOperatorCommands } from './operator-commands.ts';
import { addPublishing, publishEvents, runReader } from './publishing.ts';

const root = resolve(import.meta.dirname, '../../..');
const signingSecret = `whsec_${randomBytes(24).toString('base64')}`;

let place: DeployTarget;
beforeAll(async () => {
  place = await startEmulator();
  await deployedApp(place, root, '', '').succeed('npx cdk bootstrap --no-notices');
});
afterAll(() => place.close());

describe('the app of this repository', () => {
  let app: ReturnType<typeof deployedApp>;
  beforeAll(async () => {
    app = deployedApp(place, root, 'Oncehook-dev', signingSecret);
    await app.deploy();
    await app.setSecret('stripe');
    await app.setSecret('github');
  });
  afterAll(() => app.remove());

  it('applies an event once when it is delivered twice', async () => {
    expect(await app.send('stripe', 'invoice.paid', '--times 2')).toEqual(['processed', 'duplicate']);
  });

  it('applies an event once among ten concurrent deliveries', async () => {
    const outcomes = await app.send('stripe', 'invoice.paid', '--times 10 --concurrency 10');

    expect(outcomes.filter((outcome) => outcome === 'processed')).toHaveLength(1);
    expect(outcomes.filter((outcome) => outcome !== 'processed')).toEqual(
      Array.from({ length: 9 }, () => expect.toBeOneOf(['duplicate', 'queued'])),
    );
  });

  it('rejects a wrong signature', async () => {
    expect(await app.send('stripe', 'invoice.paid', '--tamper')).toEqual(['unauthenticated']);
  });

  it('applies a queued event', async () => {
    const eventId = randomUUID();

    expect(await app.send('github', 'push', `--id ${eventId}`)).toEqual(['queued']);
    await app.becomes('github', eventId, 'processed');
  });

  it('holds a queued event during a pause, and applies it after resume', async () => {
    const eventId = randomUUID();
    await app.succeed('npx oncehook pause --reason migration --by ada --no-wait --stack Oncehook-dev');

    expect(await app.send('github', 'push', `--id ${eventId}`)).toEqual(['queued']);
    expect(await app.findings()).toContainEqual(expect.stringMatching(/^warn .*paused by ada since .*\(migration\)/));
    await expect(app.succeed(`npx oncehook inbox show github ${eventId} --stack Oncehook-dev`)).rejects.toThrow(
      'Event not found in the inbox of github',
    );

    await app.succeed('npx oncehook resume --stack Oncehook-dev');
    await app.becomes('github', eventId, 'processed');
  });

  it('consumes the message that an event emits', async () => {
    expect(await app.send('stripe', 'invoice.paid', '--id evt_consumed')).toEqual(['processed']);
    await app.becomes('outbox:', 'stripe#evt_consumed#1', 'processed');
  });

  it('shows an event with the operator policy alone, and its payload only with the payload policy', async () => {
    const user = await app.addUser('OperatorPolicyArn');
    const show = 'npx oncehook events show stripe evt_consumed --stack Oncehook-dev';

    expect(await app.run(show, '', user)).toMatchObject({ status: 0, output: expect.stringContaining('processed') });
    expect(await app.run(`${show} --body`, '', user)).toMatchObject({
      status: 1,
      errors: expect.stringContaining('HistoryPayloadPolicyArn'),
    });
    expect(await app.succeed(`${show} --body`)).toContain('evt_consumed');
  });

  it('passes doctor, except for one secret that is deliberately unset', async () => {
    // The secret of bazaar is deliberately unset, so that the doctor has something to find.
    expect(await app.findings()).toEqual([expect.stringContaining('secret of bazaar')]);
  });

  it('passes the self-test', async () => {
    await app.setSecret('bazaar');

    const report = await app.succeed('npx oncehook doctor --deep --stack Oncehook-dev');

    expect(report).toMatch(/^ok +queued event: .* consumer$.*^ok +large body: .* history.*^ok +cleanup/ms);
    expect(report).not.toMatch(/firing:.*(Errors|Failed|Parked|Dlq)/);
    expect(report).toContain('would notify nobody');
  });

  it("empties an old discard with the worker's own role", async () => {
    const cli = (args: string) => app.succeed(`npx oncehook ${args} --stack Oncehook-dev`);
    await app.send('stripe', 'invoice.paid', '--id evt_old --set data.object.amount_paid=-1');
    await expect.poll(() => cli('dlq list'), POLLING).toContain('evt_old');
    await cli('dlq discard --id evt_old --reason test --yes');
    expect(await cli('inbox list')).toContain('evt_old');

    const outputs = ['FunctionNames', 'InboxTableName', 'HistoryTableName'].map(app.output);
    await app.python('clean-up-later.py', `${outputs.join(' ')} stripe#evt_old`);

    expect(await cli('inbox show stripe evt_old')).toContain('its text and any steps were removed');
    expect(await cli('inbox list')).not.toContain('evt_old');
  });

  it('fails the self-test after it is deliberately damaged, with the cause of each failure', async () => {
    await app.damage();

    expect((await app.findings('--deep')).filter((line) => line.startsWith('fail'))).toEqual([
      expect.stringContaining('mapping of the events queue: is Disabled'),
      expect.stringMatching(/sweep function: .*Outbox.* the role lacks dynamodb:Scan/),
      expect.stringMatching(/sweep function: .*Inbox.* the role lacks dynamodb:Scan/),
      expect.stringMatching(/consume function: failed to load.*absent-package/),
    ]);
  });
});

describe('a project made by init', () => {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-deploy-init-'));
  const project = join(folder, 'webhooks');
  const installed = join(project, 'node_modules/oncehook');
  const handler = join(project, 'lambda/handlers/credit-invoice.ts');
  let app: ReturnType<typeof deployedApp>;
  beforeAll(async () => {
    // The tutorial's test runs the CDK's validator on the same template.
    const environment = { ...place.environment, CDK_VALIDATION: 'false' };
    app = deployedApp({ ...place, environment }, project, 'Webhooks', signingSecret);
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    const tarball = join(root, `dist/oncehook-${version}.tgz`);
    const env = { ...process.env, npm_config_before: projectEnvironment['npm_config_before'] };
    execFileSync('npx', ['--yes', `--package=${tarball}`, 'oncehook', 'init', 'webhooks'], { cwd: folder, env });
    seedModules(project);
    execFileSync('npm', ['install', '--prefer-offline'], { cwd: project, env });
    addPublishing(project);
    addShop(project);
    await app.deploy();
    await app.setSecret('stripe');
    await app.setSecret('shop');
    await app.setSecret('runners');
  });
  afterAll(() => {
    app.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  it('applies an event once', async () => {
    expect(await app.send('stripe', 'invoice.paid', '--times 2')).toEqual(['processed', 'duplicate']);
  });

  it('passes the self-test with the packed CLI', async () => {
    const report = await app.succeed('npx oncehook doctor --deep --stack Webhooks');

    expect(report).toContain('deleted 5 synthetic events');
    expect(report).toMatch(/^skip +secret of stores: not checked.*^ok +route of stores: /ms);
    expect(report).toMatch(/^ok +target orders: the bus .*\nok +target ledger: the queue /m);
  });

  describe('with 100 events that are each delivered three times', () => {
    let published: Awaited<ReturnType<typeof publishEvents>>;
    beforeAll(async () => {
      published = await publishEvents(app, signingSecret);
    });

    it('publishes each under one key, through a rule to a queue and directly to a FIFO queue', () => {
      const { sent, routed, direct } = published;
      const throughRule = new Set(routed.map(({ resources, detail }) => `${detail.id} ${resources[0]}`));
      const directly = new Set(
        direct.map(
          ({ body, messageAttributes }) => `${JSON.parse(body).id} oncehook:${messageAttributes.id.stringValue}`,
        ),
      );
      const [ids, keys] = [0, 1].map((column) => [...directly].map((copy) => copy.split(' ')[column]));

      expect(sent).toHaveLength(300);
      expect(ids?.toSorted()).toEqual([...new Set(sent)].toSorted());
      expect(new Set(keys).size).toBe(100);
      expect(throughRule).toEqual(directly);
    });

    it("publishes GitHub's jobs under the source and type that an existing rule matches", () => {
      const jobs = published.jobs.toSorted((a, b) => String(a.resources[1]).localeCompare(String(b.resources[1])));

      expect(jobs).toMatchObject(
        ['completed', 'queued'].map((action) => ({
          source: 'github.app',
          'detail-type': 'workflow_job',
          resources: [expect.stringMatching(/^oncehook:[0-9a-f]{64}$/), `oncehook:event:job-${action}`],
          detail: { action },
        })),
      );
    });

    it("has each applied once by the manual's reader, despite duplicates, concurrency and failures", async () => {
      expect(await runReader(app, published)).toEqual({
        withoutTable: { error: 'ResourceNotFoundException', total: 0 },
        withInvalidMessage: { error: 'KeyError', total: 9 },
        withCancelledWrite: { error: 'TransactionCanceledException', total: 9 },
        concurrently: { error: null, total: 100 },
        withTwin: { error: null, total: 100 },
        withOtherType: { error: null, total: 100 },
        withOtherCurrency: { error: 'TransactionCanceledException', total: 100 },
        withoutId: { error: 'ValueError', total: 100 },
      });
    });
  });

  it('parks events, and redrives them from the CLI and the console after a fix', async () => {
    const fixed = readFileSync(handler, 'utf8');
    writeFileSync(
      handler,
      `import { Permanent } from 'oncehook';
export const creditInvoice = async () => {
  throw new Permanent('not yet fixed');
};`,
    );
    await app.deploy();
    expect(await app.send('stripe', 'invoice.paid', '--id evt_parked')).toEqual(['parked']);
    expect(await app.send('stripe', 'invoice.paid', '--id evt_console')).toEqual(['parked']);
    expect(await app.succeed('npx oncehook dlq list --stack Webhooks')).toContain('evt_parked');

    writeFileSync(handler, fixed);
    // The next test checks this change, which saves it a deployment.
    moveToRoot(project);
    await app.deploy();
    await app.succeed('npx oncehook dlq redrive --id evt_parked --yes --stack Webhooks');
    await app.becomes('stripe', 'evt_parked', 'processed');

    const page = await openConsole('--allow-writes');
    await search(page, 'cus_sample_lighthouse');
    await click(page, 'evt_console');
    await expectText(page.getByRole('main')).toMatch(
      /parked .* not yet fixed .*credit-invoice\.ts:3.*Lighthouse Bakery/,
    );
    await audit(page, 'deployed-event');
    await click(page, 'Parked');
    await expectText(page.locator('.primary-cell')).toBe('evt_console');
    await click(page, 'Redrive');
    await click(page, 'Redrive 1 event');
    await expectText(page.getByRole('dialog')).toContain('Redrove 1 of 1 event');
    await app.becomes('stripe', 'evt_console', 'processed');
  });

  it("receives events only at the new URLs after that deployment changed to path: '/'", async () => {
    const api = app.output('OncehookApiUrl');
    const send = `npx oncehook send stripe invoice.paid --secret-stdin --url ${api}/webhooks/stripe`;

    expect(app.output('WebhookUrlStripe')).toBe(`${api}/stripe`);
    expect(await app.send('stripe', 'invoice.paid', '--times 2')).toEqual(['processed', 'duplicate']);
    expect((await app.run(send, signingSecret)).output).toMatch(/\b404\b/);
    expect((await app.run('npx oncehook doctor --stack Webhooks')).output).toMatch(
      /^ok +probe of an unknown source: 404.*^ok +probe of stripe with a wrong signature/ms,
    );
  });

  it('shows CloudWatch metrics and firing alarms in the console', async () => {
    await app.putMetric('Rejected', 'stripe', 37);
    // MiniStack evaluates no metric math, so this is an alarm on one metric.
    await app.putMetric('SignedButRejected', 'stripe', 1);

    const page = await openConsole();

    await expectText(page.locator('.legend')).toContain('Rejected 37');
    await expectText(page.getByRole('main')).toMatch(/alarms? firing.* SignedButRejected /);
    await audit(page, 'deployed-overview');
  });

  describeOperatorCommands(() => ({ place, app, signingSecret, installed }));

  async function openConsole(...flags: readonly string[]) {
    const { url } = await runConsole(['--stack', 'Webhooks', ...flags], app.operator(), installed);
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    return openPage(browser, url);
  }
});
