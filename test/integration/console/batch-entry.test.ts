import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { audit, expectText, launchBrowser } from '../../support/console/browser.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

it("opens a batch at the event's entry, and numbers it as the CLI does", async () => {
  const h = await createTestSystem();
  const note = 'x'.repeat(1000);
  await h.deliverBatch(Array.from({ length: 60 }, (_, n) => ({ id: `EV${n}`, type: 'paid', note })));
  await h.workAll();
  const page = await openMailer(browser, h, 'event?source=batch&eventId=EV46');

  await expectText(page.locator('mark')).toBe('EV46');

  await expectText(page.getByRole('main')).toContain('entry 46 of the batch below, counting from 0');
  expect(await page.locator('.code .scroll').evaluate((box) => box.scrollTop)).toBeGreaterThan(0);
  expect(await page.evaluate('scrollY')).toBe(0);
  await audit(page, 'batch-entry');

  await page.evaluate("location.hash = '#/event?source=batch&eventId=EV4'");
  await expectText(page.getByRole('main')).toContain('entry 4 of');
  await expectText(page.locator('mark')).toBe('EV4');
});
