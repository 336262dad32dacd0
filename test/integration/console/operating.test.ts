/** What an operator meets while moving through the console, on in-memory services. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Permanent } from '../../../lambda/oncehook.ts';
import { audit, click, expectText, launchBrowser, search } from '../../support/console/browser.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());

const EVENT = 'event?source=ledger&eventId=e1';
const expectMain = (page: Page) => expectText(page.getByRole('main'));
const expectIds = (page: Page) => expectText(page.locator('.primary-cell a'));

async function aParkedEvent() {
  const m = await aMailer();
  m.release('bad', { on: { paid: () => Promise.reject(new Permanent('no plan')) } });
  await m.pay('e1');
  m.clock.advance(1000);
  return m;
}

it('offers the replay and the repair of an applied event, and a link to its log lines', async () => {
  const m = await aMailer();
  const dashboardUrl = 'https://console.aws.amazon.com/cloudwatch/home?region=eu-west-1#dashboards/dashboard/D';
  Object.assign(m.deployment, { isLocal: false, dashboardUrl });
  await m.pay("it's");
  const page = await openMailer(browser, m, "event?source=ledger&eventId=it's");

  await click(page, 'Copy replay command');

  expect(await page.evaluate('navigator.clipboard.readText()')).toMatch(
    /^npx oncehook events replay ledger .*it.*s.* --reason/,
  );
  await expectMain(page).toContain('npx oncehook events repair NAME ledger');
  expect(await page.getByRole('link', { name: 'Logs Insights' }).getAttribute('href')).toMatch(
    /region=eu-west-1#logsV2:logs-insights.*eventId\*20\*3d\*20\*22it\*27s\*22/,
  );
  await audit(page, 'applied');
});

it.each(['hangs', 'stops'])('shows one notice if the server %s, and recovers', async (fault) => {
  const page = await openMailer(browser, await aParkedEvent(), 'parked');
  await expectMain(page).toContain('no plan');

  await page.route('**/api/**', (route) => (fault === 'stops' ? route.abort() : undefined));

  await expectText(page.getByRole('alert')).toMatch(/^Disconnected\. [^.]*not responding/);
  expect(await page.getByText('not responding').count()).toBe(1);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await click(page, 'Retry');
  await expectText(page.locator('.top')).not.toContain('Disconnected');
});

it('lists a redriven event before and after it fails again, and calls the redrive the latest', async () => {
  const m = await aParkedEvent();
  await m.run('dlq redrive --id e1 --yes');
  const page = await openMailer(browser, m, 'overview');

  await click(page, 'View queued events');
  await expectIds(page).toBe('e1');
  m.clock.advance(1000);
  await m.workAll();

  await expectMain(page).toMatch(/are parked.* e1/);
  await click(page, 'e1');
  await expectMain(page).toContain('The latest redrive or replay');
});

it('removes the effects of an event that is erased while its page is open', async () => {
  const m = await aMailer({ effects: true });
  await m.payAs('cus_7', 'e1').then(m.consume);
  m.clock.advance(120_000);
  const page = await openMailer(browser, m, EVENT);
  await page.reload();
  await expectMain(page).toContain('cus_7@example.com');

  await m.run('events erase ledger e1 --reason request --yes');

  await expectMain(page).toContain('erased the payload');
  await expectMain(page).not.toContain('cus_7@example.com');
});

it('keeps the search and the position after Back', async () => {
  const m = await aMailer();
  for (let n = 0; n < 40; n += 1) await m.payAs('cus_7', `e${n}`);
  const page = await openMailer(browser, m, 'events?q=cus_7');
  const link = page.getByRole('link', { name: 'e3', exact: true });
  await link.scrollIntoViewIfNeeded();
  const position = await page.evaluate('scrollY');

  await link.click();
  await expectMain(page).toContain('Timeline');
  await page.goBack();

  await expect.poll(() => page.evaluate('scrollY')).toBe(position);
  expect([await page.getByRole('searchbox').inputValue(), position]).toEqual(['cus_7', expect.not.toBeOneOf([0])]);
});

it('finds an event by its key, by the name that the CLI prints, and by an ID with spaces', async () => {
  const m = await aMailer();
  for (const id of ['e1', 'order 17']) await m.pay(id);
  const page = await openMailer(browser, m, 'events');

  for (const [text, id] of [
    ['ledger#e1', 'e1'],
    [' order 17 ', 'order 17'],
    ['ledger e1', 'e1'],
    ["ledger 'order 17'", 'order 17'],
  ] as const) {
    await search(page, text);
    await expectIds(page).toBe(id);
  }
});

it('closes a dialog on Back, and names its own fields in an error', async () => {
  const page = await openMailer(browser, await aParkedEvent(), 'parked');
  await page.evaluate("location.hash = '#/parked?again'");
  await click(page, 'Discard');
  await page.getByLabel('Reason').fill('x'.repeat(301));
  await click(page, 'Discard 1 event');
  await expectText(page.getByRole('alert')).toBe('Invalid reason: use at most 300 characters.');

  await page.goBack();

  await expect.poll(() => page.getByRole('dialog').count()).toBe(0);
});

it.each([
  ['a tag', (page: Page) => page.getByRole('link', { name: 'cus_20', exact: true })],
  ['Next', (page: Page) => page.getByRole('button', { name: 'Next' })],
])('returns to the position after selecting %s and going back', async (_, find) => {
  const m = await aMailer();
  for (let n = 0; n < 55; n += 1) {
    await m.payAs(`cus_${n}`, `e${n}`);
    m.clock.advance(1000);
  }
  const page = await openMailer(browser, m, 'events');
  await expectMain(page).toContain('50 events');
  await find(page).scrollIntoViewIfNeeded();
  const position = await page.evaluate('scrollY');

  await find(page).click();
  await expectText(page.locator('.card-foot span')).toMatch(/^[15] event/);
  await page.goBack();

  await expectMain(page).toContain('50 events');
  await expect.poll(() => page.evaluate('scrollY'), { timeout: 20_000 }).toBe(position);
  expect(position).toBeGreaterThan(0);
});

it('keeps live updates off after opening an event and going back', async () => {
  const page = await openMailer(browser, await aParkedEvent(), 'events');
  await click(page, 'Live updates');
  await click(page, 'e1');
  await expectMain(page).toContain('Timeline');

  await page.goBack();

  expect(await page.getByRole('button', { name: 'Live updates' }).getAttribute('aria-pressed')).toBe('false');
});

it.each([
  ['order made', /^npx oncehook events backfill --source ledger --type 'order made'$/],
  ['order *', /^npx oncehook events backfill --source ledger --from (\S+) --to \1$/],
])('suggests a backfill of only the source and the type %s for an ignored event', async (type, command) => {
  const m = await aMailer();
  await m.deliver('e1', type, {}, 'ledger');
  const page = await openMailer(browser, m, EVENT);

  await expectText(page.locator('h1 + p code')).toMatch(command);
  await click(page, 'Copy backfill command');

  expect(await page.evaluate('navigator.clipboard.readText()')).toMatch(command);
  await audit(page, 'ignored');
});

it('explains NAME, and that a repair must be written and deployed first', async () => {
  const m = await aMailer();
  await m.pay('e1');

  const page = await openMailer(browser, m, EVENT);

  await expectMain(page).toMatch(/First write .* repairs, and deploy .* Replace NAME with/);
  await audit(page, 'correct');
});

it('names the filter that hides the event with an exact ID', async () => {
  const page = await openMailer(browser, await aParkedEvent(), 'events?status=processed');

  await search(page, 'e1');

  await expectMain(page).toContain('This search is limited to status: processed.');
  await audit(page, 'filtered-search');
  await click(page, 'Search without filters');
  await expectIds(page).toBe('e1');
});

it('still leads from page 3 to page 2 after opening an event and going back', async () => {
  const m = await aMailer();
  for (let n = 0; n < 101; n += 1) {
    await m.pay(`e${n}`);
    m.clock.advance(1000);
  }
  const page = await openMailer(browser, m, 'events');
  for (const first of [/^e100 /, /^e50 /]) {
    await expectIds(page).toMatch(first);
    await click(page, 'Next');
  }
  await click(page, 'e0');
  await expectMain(page).toContain('Timeline');

  await page.goBack();

  await expectText(page.locator('.card-foot')).toBe('1 event Previous Next');
  await click(page, 'Previous');
  await expectIds(page).toMatch(/^e50 /);
});
