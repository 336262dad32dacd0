/** Alarms, messages, templates and doc comments name pages of the manual. */

import { globSync } from 'node:fs';
import { expect, it } from 'vitest';
import { anchorOf, root, textOf } from '../../support/docs/pages.ts';
import { isOwnerFile } from '../../support/owner-files.ts';

/** The heading at which a reader of `link` arrives. */
function headingAt(link: string): string | undefined {
  const [page = '', anchor] = link.split('#');
  return textOf(page)
    .match(/(?<=^#+ ).+/gm)
    ?.find((heading) => anchor === undefined || anchorOf(heading) === anchor);
}

it('every page and anchor that the code and the templates name exists', () => {
  const files = globSync('{bin,cli,examples,lambda,lib,packages,scripts}/**/*.{ts,cjs,md}', {
    cwd: root,
    exclude: ['**/node_modules'],
  }).filter((file) => !isOwnerFile(file));
  const links = new Set(
    files.flatMap((file) => textOf(file).match(/(?<!https:\S+)\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []),
  );

  expect(links).toContain('docs/guides/hosts.md');
  expect([...links].filter((link) => headingAt(link) === undefined)).toEqual([]);
});
