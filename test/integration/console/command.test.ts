/** `oncehook console` as a process, against an emulator that enforces IAM and has history off. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { OPERATOR_ACTIONS } from '../../../lambda/contract.ts';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { callerEnvironment } from '../../../packages/local/test/fixtures/caller-environment.ts';
import { audit, click, expectText, launchBrowser, openPage, search } from '../../support/console/browser.ts';
import { runConsole } from '../../support/console/console-process.ts';
import { startTestAws } from '../../support/start-test-aws.ts';
import { deliver } from './deliver.ts';

const folder = mkdtempSync(join(tmpdir(), 'oncehook-console-'));
const stateFile = join(folder, 'local.json');
let aws: LocalAws;
let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
  aws = await startTestAws({
    console: true,
    stateFile,
    entry: join(import.meta.dirname, 'webhooks.ts'),
    context: { history: 'false' },
  });
  await deliver(aws, 'evt_paid', 'invoice.paid', 'cus_1');
  await deliver(aws, 'evt_parked', 'charge.refunded', 'cus_2');
});
afterAll(async () => {
  await Promise.all([browser?.close(), aws?.stop()]);
  rmSync(folder, { recursive: true, force: true });
});

async function runOnStack({ flags = [], without }: { flags?: string[]; without?: string } = {}) {
  const Action = Object.values(OPERATOR_ACTIONS)
    .flat()
    .filter((action) => action !== without);
  const operator = await aws.asPrincipal({
    policy: { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action, Resource: '*' }] },
  });
  const { url, stop } = await runConsole(
    ['--stack', aws.stackName, ...flags],
    callerEnvironment({ ...operator, region: aws.region }),
  );
  return { operator, url, stop };
}

async function openStack(route: string, options?: Parameters<typeof runOnStack>[0]) {
  const { operator, url, stop } = await runOnStack(options);
  return { operator, stop, page: await openPage(browser, `${url}#/${route}`) };
}

it('the console on a deployed stack without history lists inbox events, and uses only read permissions', async () => {
  const { page, operator, stop } = await openStack('events');

  await expectText(page.getByRole('main')).toMatch(/history: false .* parked evt_parked .* processed evt_paid/);
  await search(page, 'evt_paid');
  await expectText(page.locator('.primary-cell a')).toBe('evt_paid');
  await click(page, 'Parked');
  await click(page, 'evt_parked');
  await expectText(page.getByRole('main')).toMatch(/--allow-writes.* Attempt 1 .* account cus_2 does not exist/);
  await audit(page, 'read-only');

  expect(await page.getByRole('button', { name: 'Redrive' }).isDisabled()).toBe(true);
  expect(operator.used.filter(({ action }) => !/:(BatchGet|Get|Describe|List|Query|Scan)/.test(action))).toEqual([]);
  expect(await stop()).toBe(0);
});

it('suggests a command that reaches its own stack', async () => {
  const { page } = await openStack('overview');
  await page.route('**/api/traffic*', async (route) => {
    const counts = { received: [0], duplicates: [0], failed: [0], rejected: [1], wrongSignature: [1] };
    await route.fulfill({ json: { timesMs: [0], sources: [{ source: 'stripe', ...counts }] } });
  });
  await page.reload();

  await expectText(page.locator('.notice.bad code')).toBe(
    `npx oncehook secret show stripe --stack ${aws.stackName} --region ${aws.region}`,
  );
});

it('names a missing permission, and explains how to renew expired credentials', async () => {
  const { page, operator } = await openStack('parked', { without: 'dynamodb:Query' });
  await expectText(page.getByRole('alert')).toContain('dynamodb:Query');
  await audit(page, 'denied');

  operator.faults.use(() => ({ kind: 'refuse', code: 'ExpiredTokenException' }));
  await click(page, 'Events');

  await expectText(page.getByRole('alert')).toMatch(/sign in|sso login/i);
});

it('reads the source definitions again after AWS has refused them', async () => {
  const { operator, url } = await runOnStack();
  const readWarning = async () => JSON.parse(await (await fetch(`${url}api/pause`)).text()).unheld;
  let isRefused = true;
  operator.faults.use(({ action }) =>
    isRefused && action.endsWith('GetTemplateSummary') ? { kind: 'refuse', code: 'AccessDenied' } : undefined,
  );
  expect(await readWarning()).toContain('could not be read');

  isRefused = false;

  expect(await readWarning()).toContain('stripe, shop');
});

it('redrives with --allow-writes', async () => {
  await deliver(aws, 'evt_redriven', 'charge.refunded', 'cus_3');
  await deliver(aws, 'evt_fix', 'invoice.paid', 'cus_3');
  const { page } = await openStack('event?source=stripe&eventId=evt_redriven', { flags: ['--allow-writes'] });

  await click(page, 'Redrive');
  await click(page, 'Redrive 1 event');
  await click(page, 'Close');

  await expectText(page.locator('h1')).toBe('charge.refunded processed');
});

it('uses the running emulator without --stack', async () => {
  const { url } = await runConsole([], { ONCEHOOK_STATE_FILE: stateFile });
  const page = await openPage(browser, `${url}#/send`);

  await click(page, 'Send event');

  await expectText(page.locator('tbody .badge')).toBe('processed duplicate');
});

it('names the inline sources in the banner of a pause, which does not stop them', async () => {
  const page = await openPage(browser, `${aws.consoleUrl}#/overview`);
  await click(page, 'Pause worker');
  await page.getByLabel('Reason').fill('migration');
  await click(page, 'Pause the worker');
  const banner = page.getByRole('status').filter({ hasText: 'The worker is paused' });
  await banner.waitFor();

  await deliver(aws, 'evt_inline', 'invoice.paid', 'cus_4');
  await search(page, 'evt_inline');

  await expectText(page.locator('tbody td > .badge')).toBe('processed');
  await expectText(banner).toMatch(/does not stop these inline sources.*: stripe, shop.* outbox messages/);
  await audit(page, 'pause-inline');
  await click(page, 'Resume');
  await click(page, 'Resume the worker');
  await expectText(banner).toBe('');
});

it('fails at startup when there is nothing to connect to', async () => {
  await expect(runConsole([], { ONCEHOOK_STATE_FILE: join(folder, 'absent.json') })).rejects.toThrow('--stack');
});

it('reports a misspelt source filter instead of an empty list', async () => {
  const response = await fetch(`${aws.consoleUrl}api/events?source=strpe`);

  expect(await response.text()).toContain('Available sources: stripe, github');
});
