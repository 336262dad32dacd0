/** The console's actions on events that `parkBefore` has parked. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { days } from '../../../lambda/core/time.ts';
import { audit, click, expectText, launchBrowser } from '../../support/console/browser.ts';
import { aMovedShop } from '../../support/history/a-moved-shop.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

/** Parks two earlier events and a later one, opens the console, and then corrects the time. */
async function aMove() {
  const shop = await aMovedShop();
  shop.deploy(days(9999));
  await shop.send('evt_applied', -2);
  await shop.send('evt_failed', -1);
  await shop.send('evt_later', 1);
  const page = await openMailer(browser, shop, 'parked');
  shop.deploy(0);
  return { shop, page, dialog: page.getByRole('dialog') };
}

it("a group's redrive offers no override, and applies only the later event", async () => {
  const { shop, page, dialog } = await aMove();
  await expectText(page.getByRole('article')).toContain('BeforeCutover');
  expect(await page.getByRole('article').textContent()).not.toContain('dedup window');

  await click(page, 'Redrive');
  await expectText(dialog).toContain('one event at a time');
  expect(await dialog.getByRole('checkbox').count()).toBe(0);
  await audit(page, 'cutover-group');
  await click(page, 'Redrive 3 events');
  await expectText(dialog).toContain('Redrove 1 of 3');
  await audit(page, 'cutover-result');
  await shop.workAll();

  expect([shop.ran, await shop.parked()]).toEqual([['evt_later'], ['evt_applied expired', 'evt_failed expired']]);
});

it('one earlier event is applied only with its checkbox', async () => {
  const { shop, page, dialog } = await aMove();
  await click(page, 'evt_failed');
  await expectText(page.getByRole('main')).toContain('parked The handler did not run');
  await audit(page, 'cutover-event');

  await click(page, 'Redrive');
  await click(page, 'Redrive 1 event');
  await expectText(dialog).toContain('Redrove 0 of 1');
  await click(page, 'Close');
  await click(page, 'Redrive');
  await dialog.getByLabel('the old code did not apply it').check();
  await audit(page, 'cutover-one');
  await click(page, 'Redrive 1 event');
  await expectText(dialog).toContain('Redrove 1 of 1');
  await shop.workAll();

  expect(shop.ran).toEqual(['evt_failed']);
});

it('Discard warns of losing an event that the old code did not apply', async () => {
  const { page, dialog } = await aMove();

  await click(page, 'Discard');

  await expectText(dialog).toContain('check that your old code has applied each one');
  await audit(page, 'cutover-discard');
});
