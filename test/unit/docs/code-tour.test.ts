/** The pages that lead a reader through the code name files and sizes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root, textOf } from '../../support/docs/pages.ts';

it('every file that the guide to reviewing names exists', () => {
  const paths = textOf('docs/contributing/code-review.md').match(/(?<=`)[\w./-]+\.ts(?=`)/g) ?? [];
  const exists = (path: string): boolean => ['', 'lambda/process'].some((from) => existsSync(join(root, from, path)));

  expect(paths).toContain('reruns.ts');
  expect(paths.filter((path) => !exists(path))).toEqual([]);
});

it('the files that build the two requests have fewer lines than the code tour says', () => {
  const [, limit, table = ''] = /under (\d+) lines.*\n\n((?:\|.*\n)+)/.exec(textOf('lambda/README.md')) ?? [];
  const files = table.match(/(?<=\]\()[\w/-]+\.ts/g) ?? [];

  expect(files).toHaveLength(4);
  expect(files.flatMap((file) => textOf(`lambda/${file}`).trimEnd().split('\n')).length).toBeLessThan(Number(limit));
});
