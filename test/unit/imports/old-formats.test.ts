import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';

const root = resolve(import.meta.dirname, '../../..');

const linesMatching = (files: string, pattern: RegExp) =>
  globSync(files, { cwd: root, exclude: ['**/node_modules'] }).flatMap((file) =>
    readFileSync(join(root, file), 'utf8')
      .split('\n')
      .flatMap((line) => (pattern.test(line) ? `${file}: ${line.trim()}` : [])),
  );

it("no code decides by the words of a row's last error", () => {
  const readsWords = /lastError\??\.message(\??\.(startsWith|endsWith|includes|match)\b| [!=]== )/;

  expect(linesMatching('{lambda,cli}/**/*.{ts,tsx}', readsWords)).toEqual([]);
});
