/** An operator's view of incidents, in the project that `init --forward` creates. The tests run in order. */
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import { runCli } from '../../support/cli/cli-process.ts';
import { audit, click, expectText, launchBrowser, openPage } from '../../support/console/browser.ts';
import { type Respond, startRoute } from '../../support/route-server.ts';
import { startTestAws } from '../../support/start-test-aws.ts';
import { deliver } from './deliver.ts';

const ROOT = resolve(import.meta.dirname, '../../..');

const JSON_HEADERS = { 'content-type': 'application/json', 'x-request-id': 'req_7Hq2' };
/** Prevents automatic retries. Without it, a retry can come at any moment, however long the backoff is. */
const NOT_SOON = { 'retry-after': '3600' };
const healthy: Respond = (response) => response.writeHead(200, JSON_HEADERS).end('{"received":true}');

let respond = healthy;
let route: Awaited<ReturnType<typeof startRoute>>;
let directory: string;
let aws: LocalAws;
let browser: Browser;

beforeAll(async () => {
  route = await startRoute((...request) => respond(...request));
  directory = await mkdtemp(join(tmpdir(), 'oncehook-incidents-'));
  await cp(join(ROOT, 'cli/init/forward'), directory, { recursive: true });
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  await writeFile(join(directory, 'cdk.json'), '{ "app": "node bin/app.ts" }');
  await edit('bin/app.ts', "'oncehook/cdk'", JSON.stringify(join(ROOT, 'lib/oncehook.ts')));
  await edit('lambda/webhooks.ts', 'http://localhost:3000/api/stripe', route.url);
  browser = await launchBrowser();
  const stateFile = join(directory, 'local.json');
  aws = await startTestAws({ directory, stateFile, console: true, secrets: { app: 'whsec_of-the-application' } });
});
afterAll(async () => {
  await Promise.all([browser?.close(), aws?.stop(), route?.close()]);
  await rm(directory, { recursive: true, force: true });
});

async function edit(file: string, from: string, to: string): Promise<void> {
  const path = join(directory, file);
  await writeFile(path, (await readFile(path, 'utf8')).replace(from, to));
}

const open = (path: string): Promise<Page> => openPage(browser, `${aws.consoleUrl}#/${path}`);
const expectMain = (page: Page) => expectText(page.getByRole('main'));
const cli = (...args: readonly string[]) =>
  runCli(args, { env: { ONCEHOOK_STATE_FILE: join(directory, 'local.json'), ONCEHOOK_OPERATOR: 'ada' } });
const problems = async () => (await cli('doctor')).stdout.split('\n').filter((line) => /^(warn|fail)/.test(line));

it('reports no problem for a new project, then reports deliveries with a wrong signature', async () => {
  expect(await problems()).toEqual([]);

  const misconfigured = { ...aws, secrets: { stripe: ['whsec_another'] } };
  for (const id of ['evt_1', 'evt_2', 'evt_3'])
    await expect(deliver(misconfigured, id, 'invoice.paid', 'cus_1')).rejects.toThrow('401');

  expect(await problems()).toEqual([
    expect.stringMatching(/^fail {2}signatures of stripe: 3 deliveries/),
    expect.stringMatching(/^warn {2}recovery of stripe: 3 deliveries/),
  ]);
  const page = await open('overview');
  await expectMain(page).toMatch(/stripe rejected 3 wrong signatures .* 3 with a wrong signature/);
  await audit(page, 'wrong-secret');
});

it("shows an outage as waiting events, and renders the route's responses as plain text", async () => {
  const html = Buffer.concat([Buffer.from('<h1><b>Internal error</b></h1>\u001b[2J\u202e'), Buffer.of(0xff)]);
  respond = (response) =>
    response.writeHead(500, { 'content-type': 'text/html', 'x-request-id': '<b>1</b>', ...NOT_SOON }).end(html);
  for (let n = 1; n <= 7; n += 1) await deliver(aws, `evt_${n}`, 'invoice.paid', `cus_${n}`);
  const page = await open('overview');

  await expectMain(page).toMatch(/7 events waiting stripe 7 events, the oldest for \d+ seconds? .*responded with 500/);
  await audit(page, 'outage-overview');
  expect(await problems()).toContainEqual(expect.stringMatching(/^fail {2}events of stripe: .*7 events waiting.* 500/));

  await click(page, 'View failed events');
  await click(page, 'evt_1');
  await expectMain(page).toContain('request ID <b>1</b> <h1><b>Internal error</b></h1>\\u001b[2J\\u202e\ufffd');
  await expectMain(page).toContain('Next attempt');
  expect(await page.locator('b').count()).toBe(0);
  await audit(page, 'outage-event');
});

it('retries the backlog after a fix, and groups the remaining events by error when they are parked', async () => {
  const statuses: Readonly<Record<string, number>> = { evt_6: 422, evt_7: 500 };
  respond = (response, count, request) => {
    const status = statuses[JSON.parse(request.body.toString()).id];
    if (status === undefined) healthy(response, count, request);
    else response.writeHead(status, { ...JSON_HEADERS, ...NOT_SOON }).end('{"error":"No user for customer cus_6"}');
  };
  const page = await open('events?status=failed');

  await click(page, 'Retry all now');
  await page.getByRole('dialog').waitFor();
  await audit(page, 'retry');
  await page.getByRole('button', { name: /^Retry \d events$/ }).click();
  await click(page, 'Close');
  await expectText(page.locator('.primary-cell')).toMatch(/^evt_7 .* 500.* evt_6 .* 422[^_]*$/);
  await audit(page, 'poison-events');

  await click(page, 'Park all');
  await page.getByLabel('Reason').fill('customer was deleted');
  await click(page, 'Park 2 events');
  await click(page, 'Close');
  await click(page, 'Parked');
  await expectText(page.locator('article h2')).toMatch(/with 422\..* ForwardFailed.* with 500\./);
  await audit(page, 'poison-parked');
  await click(page, 'evt_6');
  await expectMain(page).toMatch(/Parked by .*: customer was deleted .*422 application\/json .*No user for/);
  await audit(page, 'poison-event');
});

it("shows queued events during a pause, then the route's response and a duplicate after resuming", async () => {
  respond = healthy;
  const page = await open('overview');
  await click(page, 'Pause worker');
  await page.getByLabel('Reason').fill('database migration');
  await click(page, 'Pause the worker');
  await expectText(page.getByRole('dialog')).toMatch(/^$|Paused\./);
  await page.reload();
  for (const id of ['evt_8', 'evt_9']) await deliver(aws, id, 'invoice.paid', 'cus_8');

  await expectText(page.locator('body')).toMatch(/worker is paused .*database migration.* 2 events waiting/);
  await audit(page, 'pause-overview');
  await click(page, 'View queued events');
  await click(page, 'evt_8');
  await expectMain(page).toContain('Queued for the worker');
  await audit(page, 'pause-event');

  await click(page, 'Resume');
  await click(page, 'Resume the worker');
  await expectMain(page).toContain('The route responded with 200.');
  await deliver(aws, 'evt_8', 'invoice.paid', 'cus_8');
  await expectMain(page).toMatch(/duplicate Delivered again .* processed Attempt 1 .*"received":true/);
  await audit(page, 'resumed-event');
});
