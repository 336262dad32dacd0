/** The console while the emulator's process restarts or hangs. */
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { audit, click, expectText, launchBrowser, openPage } from '../../support/console/browser.ts';
import { runConsole } from '../../support/console/console-process.ts';
import { aWorkplace, endOf, pressCtrlC, type Workplace } from '../../support/runner.ts';
import { deliver } from './deliver.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

const expectMain = (page: Page) => expectText(page.getByRole('main'));

async function start({ folder, startRunner, readState }: Workplace) {
  const entry = join(import.meta.dirname, 'webhooks.ts');
  const runner = startRunner(['--port=0', `--data=${join(folder, 'data')}`, '-c', `test:entry=${entry}`]);
  await runner.until('Oncehook is ready');
  const { webhooksUrl, secrets, consoleUrl } = readState();
  return {
    runner,
    open: (route: string) => openPage(browser, `${consoleUrl}#/${route}`),
    send: (id: string, type = 'invoice.paid') =>
      deliver({ secrets, webhookUrl: (source) => `${webhooksUrl}/${source}` }, id, type, 'cus_1'),
    async stop() {
      pressCtrlC(runner);
      await endOf(runner);
    },
  };
}

it("keeps an event's count of duplicates after 100 further outcomes, and after a restart", async () => {
  const workplace = aWorkplace();
  const first = await start(workplace);
  for (let n = 0; n < 2; n += 1) await first.send('evt_twice');
  for (let n = 0; n < 100; n += 1) await first.send(`evt_${n}`, 'invoice.created');
  const route = 'event?source=stripe&eventId=evt_twice';
  await expectMain(await first.open(route)).toContain('The handler did not run for the duplicate.');

  await first.stop();
  const second = await start(workplace);
  await second.send('evt_twice');

  const page = await second.open(route);
  await expectMain(page).toContain('The handler did not run for the 2 duplicates.');
  await audit(page, 'duplicates-after-restart');
}, 240_000);

it('keeps the counts of the overview after a restart', async () => {
  const workplace = aWorkplace();
  const first = await start(workplace);
  for (const id of ['evt_1', 'evt_1', 'evt_2']) await first.send(id);
  await first.stop();

  const second = await start(workplace);
  await second.send('evt_2');

  const page = await second.open('overview?period=24h');
  await expectText(page.locator('.figures')).toMatch(/^Received 4 Verified events Dedup hits 2 /);
  await audit(page, 'overview-after-restart');
}, 240_000);

it("refuses an open tab's token after a restart with the same data folder, and tells the tab to open the new URL", async () => {
  const workplace = aWorkplace();
  const first = await start(workplace);
  const old = new URL(String(workplace.readState().consoleUrl));
  const page = await first.open('events');
  await expectMain(page).toContain('No events yet');
  await first.stop();

  await start(workplace);

  const current = new URL(String(workplace.readState().consoleUrl));
  expect((await fetch(new URL(old.pathname, current))).status).toBe(404);
  await expectText(page.getByRole('alert')).toMatch(/^Disconnected.*If it prints another URL, open that/);
}, 240_000);

it('shows one notice while the emulator hangs under oncehook console, and recovers on every page', async () => {
  const workplace = aWorkplace();
  const { runner, send } = await start(workplace);
  await send('evt_1');
  const { url } = await runConsole([], { ONCEHOOK_STATE_FILE: workplace.stateFile });
  const overview = await openPage(browser, `${url}#/overview`);
  const moved = await openPage(browser, `${url}#/events`);
  await expectMain(overview).toContain('Received 1');
  await expectMain(moved).toContain('evt_1');
  await click(moved, 'Live updates');
  onTestFinished(() => void runner.child.kill('SIGCONT'));

  runner.child.kill('SIGSTOP');
  await click(moved, 'evt_1');
  const opened = await openPage(browser, `${url}#/event?source=stripe&eventId=evt_1`);

  for (const page of [overview, moved, opened]) {
    await expectText(page.getByRole('alert')).toMatch(/^Disconnected\. The local emulator is not responding\./);
    expect(await page.getByRole('alert').count()).toBe(1);
  }
  await audit(overview, 'emulator-hangs');

  runner.child.kill('SIGCONT');

  for (const page of [overview, moved, opened]) await expectText(page.getByRole('alert')).toBe('');
  for (const page of [moved, opened]) await expectMain(page).toMatch(/Correct this event.*"cus_1"/);
}, 240_000);
