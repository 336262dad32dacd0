/** What the console says about replays, filters and times. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, it } from 'vitest';
import { expectText, launchBrowser } from '../../support/console/browser.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

const expectMain = (page: Page) => expectText(page.getByRole('main'));
const pageOf = (id: string) => `event?source=ledger&eventId=${id}`;

it('says that a replay runs steps again, and sends no message again', async () => {
  const m = await aMailer();
  await m.pay('e1');

  const page = await openMailer(browser, m, pageOf('e1'));

  await expectMain(page).toMatch(
    /A replay .*every write and every step.* only the messages that the event has never sent/,
  );
});

it("gives the period of a search without a match in the reader's time zone", async () => {
  const page = await openMailer(browser, await aMailer(), 'events?q=e9&from=2020-01-08T20:30Z');

  await expectMain(page).toMatch(/This search is limited to from: Jan 9, 2020, 05:30/);
});
