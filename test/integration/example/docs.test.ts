import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { judgeNames, lacksFacts } from '../../support/docs/judge-names.ts';
import { blocksOf, codeOf, linksOf, maps, pages, readmes, root, textOf } from '../../support/docs/pages.ts';
import { isOwnerFile } from '../../support/owner-files.ts';

const handlers = globSync('lambda/handlers/*.ts', { cwd: root }).map(textOf);

it("the README prints the example's Stripe handler verbatim", () => {
  const printed = blocksOf('README.md').filter(({ language }) => language === 'ts');

  expect(printed.map(({ code }) => code)).toEqual([textOf('lambda/handlers/credit-invoice.ts')]);
});

it("the pages name and link only those of the example's files that exist", () => {
  const named = [...pages, ...maps].flatMap(codeOf).filter((code) => /^[\w./-]+$/.test(code));
  const linked = [...pages, ...maps, ...readmes].flatMap(linksOf).map(({ target }) => target);
  const paths = [...named, ...linked].filter(isOwnerFile);

  expect(paths).toContain('lambda/handlers/credit-invoice.ts');
  expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([]);
});

it('each handler names its change with facts before any step, and then makes it', () => {
  expect(new Set(handlers.flatMap(judgeNames))).toEqual(new Set(['ok']));
  expect(handlers.filter(lacksFacts)).toEqual([]);
});

it("the entry module and the handlers import only oncehook and each other, as a project's code would", () => {
  const imported = [textOf('lambda/webhooks.ts'), ...handlers].flatMap((code) => code.match(/(?<=from ')[^']+/g) ?? []);

  expect(new Set(imported.filter((name) => !/^\.\/(handlers\/)?[\w-]+\.ts$/.test(name)))).toEqual(
    new Set(['oncehook']),
  );
});
