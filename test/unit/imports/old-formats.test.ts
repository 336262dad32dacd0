import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';

const root = resolve(import.meta.dirname, '../../..');

const linesMatching = (files: string, pattern: RegExp) =>
  globSync(files, { cwd: root }).flatMap((file) =>
    readFileSync(join(root, file), 'utf8')
      .split('\n')
      .flatMap((line) => (pattern.test(line) ? `${file}: ${line.trim()}` : [])),
  );

const RELEASE = /\b0\.\d+\.\d+\b|[Rr]elease 0\.\d|\b(f4b8760|7e2a0ef|0daabcc)\b|(earlier|older|previous) releases?/;

it('only upgrade/ names a release, and no flow, core file or DynamoDB adapter does', () => {
  expect(linesMatching('lambda/upgrade/*.ts', RELEASE)).not.toEqual([]);
  expect(linesMatching('lambda/{core,receive,process,work,outbox,consume,adapters/dynamodb}/**/*.ts', RELEASE)).toEqual(
    [],
  );
});

it("no code decides by the words of a row's last error", () => {
  const readsWords = /lastError\??\.message(\??\.(startsWith|endsWith|includes|match)\b| [!=]== )/;

  expect(linesMatching('{lambda,cli}/**/*.{ts,tsx}', readsWords)).toEqual([]);
});
