/** A chain of messages on its event's page. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { audit, click, expectText, launchBrowser } from '../../support/console/browser.ts';
import { aShippingChain } from '../../support/history/a-shipping-chain.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

it('shows each child under its parent, and redrives a parked one', async () => {
  const m = await aShippingChain();
  m.api.down.set('survey', 'broken');
  await m.buy('a').then(() => m.pass(3));
  m.api.down.clear();

  const page = await openMailer(browser, m, 'event?source=ledger&eventId=a');

  const messages = page.locator('.effect');
  await expectText(messages).toMatch(/consumed receipt .*consumed mail after receipt .*parked survey after mail /i);
  const lefts = await messages
    .locator('.badge')
    .evaluateAll((all) => all.map((each) => each.getBoundingClientRect().left));
  expect(lefts).toEqual([...new Set(lefts)].toSorted((a, b) => a - b));
  await audit(page, 'chain');

  await click(page, 'Redrive message');
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^Redrive/ })
    .click();
  await expect.poll(() => m.inQueue('outbox')).toHaveLength(1);
  await m.pass(1);
  expect(await m.statuses()).toEqual(['receipt consumed', 'mail consumed', 'survey consumed']);
});
