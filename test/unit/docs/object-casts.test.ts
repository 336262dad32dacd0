/** Applies the rule of `scripts/no-object-cast.grit` to the samples that Biome does not read. */
import { globSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { blocksOf, pages, textOf } from '../../support/docs/pages.ts';

const hasCast = (code: string): boolean => /\bObject\(/.test(code);

it('no sample or recipe uses Object(x) as a cast', () => {
  const recipes = globSync('docs/guides/recipes/*.ts', { cwd: resolve(import.meta.dirname, '../../..') });

  expect(pages.filter((page) => blocksOf(page).some(({ code }) => hasCast(code)))).toEqual([]);
  expect(recipes.filter((file) => hasCast(textOf(file)))).toEqual([]);
});
