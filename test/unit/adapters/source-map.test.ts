import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createStackMapper } from '../../../lambda/adapters/source-map.ts';

const folder = mkdtempSync(join(tmpdir(), 'oncehook map-'));
const outfile = join(folder, 'index.mjs');
const frame = (file: string, line: number, column: number) => `    at f (${pathToFileURL(file)}:${line}:${column})`;

beforeAll(async () => {
  const entryPoints = ['lambda/environment.ts'];
  await build({ entryPoints, outfile, bundle: true, format: 'esm', minify: true, lineLimit: 400, sourcemap: true });
});
afterAll(() => rmSync(folder, { recursive: true }));

it('maps every identifier of a minified bundle to the same position as Node.js does', () => {
  const reference = new SourceMap(JSON.parse(readFileSync(`${outfile}.map`, 'utf8')));
  const mapStack = createStackMapper(outfile);
  const pairs = readFileSync(outfile, 'utf8')
    .split('\n')
    .flatMap((text, line) =>
      [...text.matchAll(/\w+/g)].flatMap(({ index }) => {
        const entry = reference.findEntry(line, index);
        if (!('generatedLine' in entry) || entry.generatedLine !== line) return [];
        const expected = `    at f (${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1})`;
        return [{ expected, actual: mapStack(frame(outfile, line + 1, index + 1)) }];
      }),
    );

  expect(pairs.length).toBeGreaterThan(300);
  expect(pairs.filter(({ expected, actual }) => expected !== actual)).toEqual([]);
});

it.each([
  ['of another file', outfile, frame(join(folder, 'other.mjs'), 1, 20)],
  ['beyond the map', outfile, frame(outfile, 9999, 1)],
  ['of a bundle without a map', join(folder, 'other.mjs'), frame(join(folder, 'other.mjs'), 1, 20)],
])('the stack trace mapper leaves a frame %s unchanged', (_which, bundle, stack) => {
  expect(createStackMapper(bundle)(stack)).toBe(stack);
});
