/**
 * Walks the manual's page on parked work in the browser. For every reason and named error, the console must show what
 * `dlq show` shows, and each redrive and discard of its section must have the same result there.
 */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { expectText, launchBrowser, newPage } from '../../support/console/browser.ts';
import type { Shop } from '../../support/docs/parked-cases/case.ts';
import { CASES } from '../../support/docs/parked-cases/cases.ts';
import { atTerminal, runCase } from '../../support/docs/parked-cases/run-case.ts';
import { openMailer } from './open-mailer.ts';

let browser: Browser;
let page: Page;
beforeAll(async () => {
  browser = await launchBrowser();
  page = await newPage(browser);
});
afterAll(() => browser?.close());

const BOXES: Record<string, string> = {
  '--process-expired': 'processExpired',
  '--process-ambiguous': 'processAmbiguous',
  '--process-unconfirmed': 'processUnconfirmed',
};

const buttonsOf = (verb: string) => page.locator('button', { hasText: new RegExp(`^${verb}( message)?$`) });

let shownShop: Shop | undefined;

/** All cases share one page, and each loads the console once. */
async function openParked(shop: Shop): Promise<void> {
  if (shownShop === shop) {
    await page.evaluate("location.hash = '#/events'");
    await page.locator('h1', { hasText: 'Events' }).waitFor();
    await page.evaluate("location.hash = '#/parked'");
  } else await openMailer(page, shop, 'parked');
  shownShop = shop;
  await page.locator('article').first().waitFor();
}

/** Goes from Parked to the event's page. @returns false for an unreadable dead letter, which has none. */
async function openEvent(id: string): Promise<boolean> {
  const link = page.locator('.primary-cell', { hasText: id }).locator('a');
  if ((await link.count()) === 0) return false;
  await link.first().click();
  await page.locator('article').first().waitFor({ state: 'detached' });
  await page.locator('.park-advice').waitFor();
  return true;
}

async function expectShown(shop: Shop, id: string, section: string): Promise<void> {
  const [{ reason, lastError, problem, openCalls = [] }] = (await shop.run('dlq show --json', id)).printed.map((line) =>
    JSON.parse(line),
  );
  const heading = section.split('`')[1];
  const keys = openCalls.map(({ key }: { key: string }) => key);
  const facts = [reason, `How to resolve ${heading}`, lastError?.name, lastError?.message, problem, ...keys];
  // A section may first require a command that the console lacks.
  const [first = ''] = /dlq redrive|inbox clear/.exec(section.split(/^### /m)[0] ?? '') ?? [];
  await openParked(shop);

  async function check(): Promise<void> {
    const text = (await page.locator('.card:has(.park-advice)').allInnerTexts()).join(' ').replaceAll(/\s+/g, ' ');
    for (const fact of facts) expect(text).toContain((fact ?? '').replaceAll(/\s+/g, ' '));
    expect(await buttonsOf('Discard').count()).toBeGreaterThan(0);
    if (first !== 'dlq redrive')
      expect([await buttonsOf('Redrive').count(), text]).toEqual([0, expect.stringContaining('npx oncehook')]);
  }

  await check();
  if (!(await openEvent(id))) return;
  await check();
  expect(await buttonsOf('Redrive').count()).toBe(first === 'dlq redrive' ? 1 : 0);
}

async function act(shop: Shop, words: readonly string[]): Promise<void> {
  const verb = words[1] === 'redrive' ? 'Redrive' : 'Discard';
  await openParked(shop);
  if (words.includes('--id')) await openEvent(words[words.indexOf('--id') + 1] ?? '');
  const dialog = page.locator('dialog');
  await buttonsOf(verb).first().click();
  if (verb === 'Discard') await dialog.getByLabel('Reason').fill(words.at(-1) ?? '');
  for (const word of words) if (word in BOXES) await dialog.locator(`[name=${BOXES[word]}]`).check();
  await dialog.locator('[type=submit]').click();
  await expectText(dialog).toMatch(/ \d+ of \d+ /);
  expect(await dialog.innerText()).toMatch(/ (\d+) of \1 /);
  await page.keyboard.press('Escape');
  await shop.pass(3);
}

async function inConsole(shop: Shop, id: string, section: string) {
  await expectShown(shop, id, section);
  const type = await atTerminal(shop, id, section);
  return (words: readonly string[]) =>
    /^dlq (redrive|discard)/.test(words.join(' ')) ? act(shop, words) : type(words);
}

for (const each of CASES) it(`${each.subject}, ${each.printed}: ${each.title}`, () => runCase(each, inConsole));
