import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { launchBrowser, openPage } from '../../support/console/browser.ts';
import { startTestAws } from '../../support/start-test-aws.ts';

const ENTRY = `
import { defineSources, schedule, stripe } from 'oncehook';
export const sources = defineSources({
  clock: { provider: schedule({ everyMinutes: 60 }), on: { tick: async () => {} } },
  stripe: { provider: stripe(), on: { 'invoice.paid': async () => {} } },
});`;

it('shows no URL for a schedule, and names the command that sends its tick', async () => {
  using folder = mkdtempDisposableSync(resolve(import.meta.dirname, '../../../dist/entry-'));
  const entry = join(folder.path, 'webhooks.ts');
  writeFileSync(entry, ENTRY);
  const aws = await startTestAws({ entry, console: true, schedules: false });
  onTestFinished(() => aws.stop());
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const page = await openPage(browser, aws.consoleUrl ?? '');

  await page.locator('.card-foot.url').waitFor();
  expect(await page.locator('.sources').innerText()).toContain('clock');
  expect(await page.locator('.card-foot.url').allInnerTexts()).toEqual([expect.stringContaining('/stripe')]);

  await page.getByRole('link', { name: 'Send' }).first().click();
  await page.getByText('npx oncehook send clock').waitFor();
  await page.locator('select[name=source]').waitFor();
  expect(await page.locator('select[name=source] option').allInnerTexts()).toEqual(['stripe']);
});
