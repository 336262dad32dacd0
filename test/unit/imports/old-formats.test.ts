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

const filesMatching = (files: string, pattern: RegExp) =>
  new Set(linesMatching(files, pattern).map((line) => line.slice(0, line.indexOf(':'))));

/** The product, without the emulator's tests, the starter projects and the providers' sample payloads. */
const isProduct = (file: string) => !/\/(test|samples)\/|^cli\/init\/.*\//.test(file);

const RELEASE =
  /(?<![\d.])0\.\d+\.\d+\b(?!\.\d)|[Rr]elease 0\.\d|\b(f4b8760|7e2a0ef|0daabcc)\b|(earlier|older|previous) releases?|earlier version('s| of the construct| does)/;

/** The files outside `lambda/upgrade/` that may name a release, by their reason. */
const EXCEPTIONS = {
  'tells the user what to deploy or upgrade': [
    'cli/aws/require-release.ts',
    'lambda/extensions/forward/explain-failure.ts',
  ],
  'explains to an operator why an event was skipped': ['cli/sequence/reset.ts'],
  "handles an event's earlier IDs, which are part of today's formats": [
    'cli/events/erase/discard-unfinished.ts',
    'cli/records/find-repairs.ts',
    'cli/send/usual-headers.ts',
    'lambda/extensions/history/records/history-record.ts',
    'lambda/identity/earlier-rows.ts',
    'lambda/identity/id-rule.ts',
    'lambda/providers/engine/preset.ts',
  ],
  'says why a value must stay the same or be accepted, and converts nothing': [
    'cli/dlq/redrive.ts',
    'lambda/extensions/postgres/handler/guards.ts',
    'lambda/providers/engine/meta-entries.ts',
    'lambda/providers/engine/other-times.ts',
    'packages/local/services/dynamodb/embedded/attribute-value.ts',
    'packages/local/emulator/state-file.ts',
    'packages/local/services/dynamodb/embedded/journal.ts',
  ],
  "reads the emulator's own old file, which no function may bundle": [
    'packages/local/services/dynamodb/embedded/import-dynamodb-local.ts',
  ],
  "means a release of the user's code or of a library": [
    'cli/events/correction/history-start.ts',
    'lambda/providers/aws-sns.ts',
  ],
};

it('only upgrade/ and the listed exceptions name a release', () => {
  const files = [...filesMatching('{lambda,cli,lib,packages/local}/**/*.{ts,tsx}', RELEASE)].filter(isProduct);
  const outside = files.filter((file) => !file.startsWith('lambda/upgrade/'));

  expect(outside.toSorted()).toEqual(Object.values(EXCEPTIONS).flat().toSorted());
});

it("no code decides by the words of a row's last error", () => {
  const readsWords = /lastError\??\.message(\??\.(startsWith|endsWith|includes|match)\b| [!=]== )/;

  expect(linesMatching('{lambda,cli}/**/*.{ts,tsx}', readsWords)).toEqual([]);
});
