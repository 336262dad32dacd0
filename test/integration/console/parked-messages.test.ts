/** Finding, redriving and discarding single outbox messages, on in-memory services. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Handler, Permanent } from '../../../lambda/oncehook.ts';
import { audit, click, expectText, launchBrowser, search } from '../../support/console/browser.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

const expectMain = (page: Page) => expectText(page.getByRole('main'));
const expectIds = (page: Page) => expectText(page.locator('.primary-cell a'));

async function parkedReceipts(...ids: readonly string[]) {
  const m = await aMailer();
  m.api.fail(() => new Permanent('the address was rejected'));
  for (const id of ids) {
    await m.pay(id).then(m.consume);
    m.clock.advance(1000);
  }
  return m;
}

async function confirmDiscard(page: Page, reason: string): Promise<void> {
  await page.getByLabel('Reason').fill(reason);
  await click(page, 'Discard 1 message');
  await expectText(page.getByRole('dialog')).toContain('Discarded 1 of 1 message');
  await click(page, 'Close');
}

it('removes a message from the list when it is redriven elsewhere', async () => {
  const m = await parkedReceipts('e1', 'e2');
  Object.assign(m.deployment, { isLocal: true });
  const page = await openMailer(browser, m, 'parked');
  await expectIds(page).toBe('e2 e1');

  await m.call('redrive', { queue: 'outbox', keys: ['ledger#e1#1'] });

  await expectIds(page).toBe('e2');
});

it("discards one message of a group, and shows who did it and why on its event's page", async () => {
  const page = await openMailer(browser, await parkedReceipts('e1', 'e2', 'e3'), 'parked');
  await expectIds(page).toBe('e3 e2 e1');
  await audit(page, 'parked-group-of-messages');

  await click(page, 'Discard message ledger#e1#1');
  await confirmDiscard(page, 'sent by hand');
  await expectIds(page).toBe('e3 e2');
  await click(page, 'e2');
  await expectMain(page).toContain('parked receipt');
  await audit(page, 'message-to-discard');
  await click(page, 'Discard message');
  await confirmDiscard(page, 'the account is closed');

  await expectMain(page).toMatch(/discarded receipt .*Discarded by ada: the account is closed/);
  await audit(page, 'discarded-message');
  await search(page, 'e1');
  await click(page, 'e1');
  await expectMain(page).toContain('Discarded by ada: sent by hand');
});

it("finds an event by its message's ID, unless another event has that ID", async () => {
  const page = await openMailer(browser, await parkedReceipts('e1', 'e2', 'e2#1'), 'events');

  for (const [text, id] of [
    ['ledger#e1#1', 'e1'],
    ['ledger#e1#2', ''],
    ['ledger#e2#1', 'e2#1'],
    ['ledger#e1#1 → crm', 'e1'],
  ] as const) {
    await search(page, text);
    await expectMain(page).toMatch(new RegExp(`Results for ${text}\\..* [01] events?`));
    await expectIds(page).toBe(id);
  }
});

it('stops the queued redrive of a message, and shows who did it and why', async () => {
  const m = await parkedReceipts('e1');
  await m.call('redrive', { queue: 'outbox', keys: ['ledger#e1#1'] });
  const page = await openMailer(browser, m, 'event?source=ledger&eventId=e1');

  await click(page, 'Park message');
  await page.getByLabel('Reason').fill('redriven too early');
  await click(page, 'Park 1 message');
  await click(page, 'Close');

  await expectMain(page).toMatch(/Redrive message .*Parked by ada: redriven too early .*How to resolve operator/);
  await audit(page, 'parked-again');
});

it('tells two messages of one event apart by their IDs', async () => {
  const m = await parkedReceipts();
  const paid: Handler = async (_, work) => {
    for (const to of ['ann', 'bob']) work.emit('receipt', { to });
  };
  m.release('two', { on: { paid } });
  await m.pay('e1').then(m.consume);
  const page = await openMailer(browser, m, 'parked');

  await expectText(page.getByRole('table')).toMatch(/ledger#e1#[12] .*ledger#e1#[12] /);
  await audit(page, 'two-parked-messages');
  await page.getByRole('link', { name: 'e1' }).first().click();

  await expectText(page.locator('.effect')).toMatch(/ledger#e1#1 .*ledger#e1#2 /);
  await audit(page, 'two-messages');
});

it('says when a paused message runs, before and after the resume, and offers no retry', async () => {
  const m = await aMailer();
  const inbox = await m.deployment.inbox();
  await inbox.savePause('receipt', { by: 'ada', reason: 'outage', at: new Date(m.clock.now()).toISOString() });
  await m.pay('e1').then(m.consume);
  const page = await openMailer(browser, m, 'event?source=ledger&eventId=e1');
  await expectMain(page).toContain('It runs after its topic is resumed');

  await inbox.savePause('receipt', m.clock.now());
  await page.reload();

  await expectMain(page).toContain('It runs by itself now that the pause has ended, usually within five minutes.');
  expect(await page.getByRole('button', { name: 'Retry message' }).count()).toBe(0);
  await audit(page, 'resumed-message');
  await m.pass(5);
  expect(m.api.sent).toEqual(['ledger#e1#1']);
});

it("names the manual's page by a path that exists", async () => {
  const page = await openMailer(browser, await parkedReceipts('e1'), 'parked');

  await page.getByText('How to resolve').click();

  await expectMain(page).toContain('open docs/operations/parked.md#permanent');
});

it('returns to the position in an expanded group after Back', async () => {
  const m = await parkedReceipts(...Array.from({ length: 30 }, (_, n) => `e${n}`));
  const page = await openMailer(browser, m, 'parked');
  await page.getByText('How to resolve').click();
  await click(page, 'Show all 30');
  const link = page.getByRole('link', { name: 'e3', exact: true });
  await link.scrollIntoViewIfNeeded();
  const position = await page.evaluate('scrollY');

  await link.click();
  await expectMain(page).toContain('Timeline');
  await page.goBack();

  await expect.poll(() => page.evaluate('scrollY'), { timeout: 10_000 }).toBe(position);
  expect([position, await link.count()]).toEqual([expect.not.toBeOneOf([0]), 1]);
});
