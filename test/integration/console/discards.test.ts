/** A discarded event whose step has returned a failure, and the words for parked work. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { hours } from '../../../lambda/core/time.ts';
import { onceConsumer } from '../../../lambda/oncehook.ts';
import { audit, click, expectText, launchBrowser } from '../../support/console/browser.ts';
import { aFailedPayout } from '../../support/history/a-failed-payout.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

const expectMain = (page: Page) => expectText(page.getByRole('main'));
const EVENT = 'event?source=ledger&eventId=e1';

async function aResentPayout() {
  const shop = await aFailedPayout();
  await shop.discard();
  await shop.resend('e1');
  return shop;
}

it('undoes the discard with one dialog and one redrive', async () => {
  const shop = await aResentPayout();
  shop.api.isRevoked = false;
  const page = await openMailer(browser, shop, EVENT);

  await click(page, 'Redrive');
  await expectText(page.getByRole('dialog')).toMatch(/Discarded by grace: fraud.*did not act/);
  await page.getByLabel('did not act').check();
  await audit(page, 'failed-call-resent-dialog');
  await click(page, 'Redrive 1 event');
  await expectText(page.getByRole('dialog')).toContain('Redrove 1 of 1');
  await shop.settle();

  expect([shop.api.keys.length, await shop.balance()]).toEqual([2, 100]);
  await click(page, 'Close');
  await expectMain(page).toMatch(/^paid processed/);
  await audit(page, 'failed-call-undone');
});

it.each(['events', 'events?status=discarded', 'events?status=parked'])(
  'says who discarded a resent event, instead of its old error, under %s',
  async (path) => {
    const page = await openMailer(browser, await aResentPayout(), path);

    await expectMain(page).toContain('parked e1 Discarded by grace: fraud');
    expect(await page.getByRole('table').innerText()).not.toContain('redrive');
    if (path === 'events') await audit(page, 'failed-call-resent-list');
  },
);

it("shows the step's key of a discarded event, and folds its outdated advice away", async () => {
  const shop = await aFailedPayout();
  await shop.discard();
  const page = await openMailer(browser, shop, EVENT);

  await expectMain(page).toContain(`Key: ${shop.api.keys[0]}`);
  expect(await page.getByRole('main').innerText()).not.toMatch(/dlq redrive|process-unconfirmed|forg[eo]t/);
  await audit(page, 'failed-call-discarded');
});

it('does not call the time of a repeated call its first', async () => {
  const shop = await aFailedPayout();
  shop.clock.advance(hours(2));
  await shop.oncehook('dlq', 'redrive', '--id', 'e1', '--process-unconfirmed');
  const page = await openMailer(browser, shop, EVENT);

  await expectMain(page).toContain(`Key: ${shop.api.keys[0]}`);

  expect(shop.api.keys).toEqual([shop.api.keys[0], shop.api.keys[0]]);
  expect(await page.getByRole('main').innerText()).toMatch(/Unconfirmed since: .* may have forgotten the key by/);
});

it('titles a group of unconfirmed messages without their different times', async () => {
  const consumer = onceConsumer(
    async (_message, work) => void (await work.step('send', (_key) => Promise.reject(new Error('timed out')))),
  );
  const m = await aMailer({ consumer });
  for (const id of ['e1', 'e2']) await m.pay(id).then(() => m.pass(1));
  m.clock.advance(hours(24));
  await m.pass(1);

  const page = await openMailer(browser, m, 'parked');

  await expectText(page.getByRole('article').getByRole('heading', { level: 2 })).toMatch(
    /^Unconfirmed: step send may have acted, and the API may have forgotten/,
  );
  await audit(page, 'unconfirmed-group');
});

it.each([0, 10])('calls a message parked, and never held, %i minutes after an operator parked it', async (minutes) => {
  const m = await aMailer();
  await m.pay('e1').then(m.dispatch);
  await m.run('events park ledger e1 --messages --reason wrong --by grace --yes');
  await m.pass(minutes);

  for (const path of [EVENT, 'parked', 'events']) {
    const page = await openMailer(browser, m, path);
    await expectMain(page).toMatch(path === 'events' ? /receipt (parked|held)/ : /Parked as operator/);
    expect(await page.getByRole('main').innerText(), path).not.toMatch(/\bheld\b/i);
  }
});
