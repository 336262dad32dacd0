import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Application, Converter, type TypeDocOptions } from 'typedoc';
import type { PluginOptions } from 'typedoc-plugin-markdown';
import { GROUP_ORDER, groupEntries, orderFirstGroup } from './groups.ts';
import { addUnexportedTypes, undescribedTypes } from './unexported-types.ts';

const OPTIONS: TypeDocOptions & PluginOptions = {
  plugin: ['typedoc-plugin-markdown'],
  router: 'module',
  readme: 'none',
  logLevel: 'Error',
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  groupOrder: GROUP_ORDER,
  hideBreadcrumbs: true,
  hidePageHeader: true,
  useCodeBlocks: true,
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
};

/** A listener priority above those of TypeDoc's own plugins, which must also see the added types. */
const BEFORE_OTHER_LISTENERS = 1e9;

/** Turns the path of a manual page into a link. A comment cannot hold that link, because TypeDoc would copy the page. */
const linkToManual = (page: string): string => page.replaceAll(/`docs\/([\w/-]+\.md(?:#[\w-]+)?)`/g, '[$&](../../$1)');

/**
 * Renders one Markdown page per entry point with TypeDoc.
 *
 * @param entryPoints Source files relative to `root`, by import specifier.
 * @returns The text of each page by file name.
 * @throws If a page names a type of this repository that no page describes.
 */
export async function renderApiPages(
  root: string,
  entryPoints: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, string>> {
  using out = mkdtempDisposableSync(join(tmpdir(), 'oncehook-reference-'));
  const app = await Application.bootstrapWithPlugins({
    ...OPTIONS,
    out: out.path,
    sortEntryPoints: false,
    // `npm run typecheck` does that, with a TypeScript that knows `JSON.rawJSON`.
    skipErrorChecking: true,
    tsconfig: join(import.meta.dirname, 'tsconfig.api.json'),
    entryPoints: Object.values(entryPoints).map((file) => join(root, file)),
  });
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, addUnexportedTypes, BEFORE_OTHER_LISTENERS);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, groupEntries, BEFORE_OTHER_LISTENERS);
  app.converter.on(Converter.EVENT_RESOLVE_END, orderFirstGroup, -BEFORE_OTHER_LISTENERS);
  const project = await app.convert();
  if (project === undefined || app.logger.hasErrors()) throw new Error('TypeDoc could not read the entry points');
  const undescribed = new Set(undescribedTypes(project).map(({ name }) => name));
  if (undescribed.size > 0) throw new Error(`No page describes these types: ${[...undescribed].join(', ')}`);
  const pages = Object.keys(entryPoints).map((specifier) => ({ specifier, name: specifier.replace('/', '-') }));
  for (const [index, module] of (project.children ?? []).entries()) module.name = pages[index]?.name ?? module.name;
  await app.generateOutputs(project);
  return new Map(
    pages.map(({ specifier, name }) => [
      `${name}.md`,
      linkToManual(readFileSync(join(out.path, `${name}.md`), 'utf8')).replace(/^# .*/, `# API: ${specifier}`),
    ]),
  );
}
