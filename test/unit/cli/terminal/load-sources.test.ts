import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadSources } from '../../../../cli/terminal/files.ts';

it("imports the entry with the construct's environment and bundling, then restores the environment", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const entry = join(folder, 'webhooks.ts');
  writeFileSync(entry, 'export const sources = new Map([[process.env.SHOP_NAME + SUFFIX, {}]]);');

  const sources = await loadSources(entry, {
    environment: { SHOP_NAME: 'shop' },
    bundling: { define: { SUFFIX: '"-eu"' } },
  });

  expect([...sources.keys()]).toEqual(['shop-eu']);
  expect(process.env).not.toHaveProperty('SHOP_NAME');
});
