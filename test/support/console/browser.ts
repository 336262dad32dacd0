import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';

const TIMEOUT_MS = 45_000;

/** Starts `CHROMIUM_PATH`, or the first Chromium on PATH. */
export function launchBrowser(): Promise<Browser> {
  const candidates = (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((folder) => ['chromium', 'chromium-browser', 'google-chrome'].map((name) => join(folder, name)));
  const executablePath = process.env['CHROMIUM_PATH'] ?? candidates.find(existsSync);
  if (executablePath === undefined) throw new Error('Chromium is not on PATH. Install it, or set CHROMIUM_PATH.');
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
  ];
  return chromium.launch({ executablePath, args });
}

/** Opens a blank page. Tests can share one, because a new page starts a process of Chromium. */
export async function newPage(browser: Browser): Promise<Page> {
  const page = await browser.newPage({
    locale: 'en-US',
    timezoneId: 'Asia/Tokyo',
    reducedMotion: 'reduce',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  page.setDefaultTimeout(TIMEOUT_MS);
  return page;
}

/**
 * Opens a page for the current test, which fails on any uncaught error or CSP violation.
 *
 * @param within A browser, or a page that outlives the test.
 */
export async function openPage(within: Browser | Page, url: string): Promise<Page> {
  const page = 'newPage' in within ? await newPage(within) : within;
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => {
    if (/Content Security Policy|Trusted/.test(message.text())) errors.push(message.text());
  });
  onTestFinished(async () => {
    if (page === within) page.removeAllListeners('pageerror').removeAllListeners('console');
    else await page.close();
    expect(errors).toEqual([]);
  });
  await page.goto(url);
  return page;
}

/** Polls the text of all matches, with whitespace collapsed. */
export const expectText = (locator: Locator) =>
  expect.poll(async () => (await locator.allInnerTexts()).join(' ').replaceAll(/\s+/g, ' ').trim(), {
    timeout: TIMEOUT_MS,
    interval: 100,
  });

export const click = (scope: Page | Locator, name: string): Promise<void> =>
  scope
    .getByRole('button', { name, exact: true })
    .or(scope.getByRole('link', { name, exact: true }))
    .click();

export async function search(page: Page, text: string): Promise<void> {
  await page.getByRole('searchbox').fill(text);
  await page.keyboard.press('Enter');
}

/**
 * Checks that the current view has no axe violation and no horizontal scrolling, first narrow and dark, then wide and
 * light. With `SCREENSHOTS=folder`, also saves screenshots of both widths in both themes.
 */
export async function audit(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  await page.evaluate(axe.source);
  for (const [width, colorScheme] of [
    [375, 'dark'],
    [1280, 'light'],
  ] as const) {
    await page.setViewportSize({ width, height: 720 });
    if (folder !== undefined) {
      for (const theme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme: theme });
        await page.screenshot({ path: join(folder, `${name}-${width}-${theme}.png`), fullPage: true });
      }
    }
    await page.emulateMedia({ colorScheme });
    const violations = await page.evaluate<axe.Result[]>(
      "axe.run({ resultTypes: ['violations'], preload: false }).then((run) => run.violations)",
    );
    expect
      .soft(
        violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`),
        name,
      )
      .toEqual([]);
    expect.soft(await page.evaluate('document.documentElement.scrollWidth'), name).toBeLessThanOrEqual(width);
    const cutTabs =
      "[...document.querySelectorAll('nav a')].filter((tab) => tab.getBoundingClientRect().right > tab.parentNode.getBoundingClientRect().right).length";
    expect.soft(await page.evaluate(cutTabs), name).toBe(0);
  }
}
