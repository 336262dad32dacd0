import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Application, type TypeDocOptions } from 'typedoc';
import type { PluginOptions } from 'typedoc-plugin-markdown';

const OPTIONS: TypeDocOptions & PluginOptions = {
  plugin: ['typedoc-plugin-markdown'],
  router: 'module',
  readme: 'none',
  logLevel: 'Error',
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  hideBreadcrumbs: true,
  hidePageHeader: true,
  useCodeBlocks: true,
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
};

/**
 * Renders one Markdown page per entry point with TypeDoc.
 *
 * @param entryPoints Source files relative to `root`, by import specifier.
 * @returns The text of each page by file name.
 */
export async function renderApiPages(
  root: string,
  entryPoints: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, string>> {
  const out = mkdtempSync(join(tmpdir(), 'oncehook-reference-'));
  try {
    const app = await Application.bootstrapWithPlugins({
      ...OPTIONS,
      out,
      sortEntryPoints: false,
      tsconfig: join(import.meta.dirname, 'tsconfig.api.json'),
      entryPoints: Object.values(entryPoints).map((file) => join(root, file)),
    });
    const project = await app.convert();
    if (project === undefined || app.logger.hasErrors()) throw new Error('TypeDoc could not read the entry points');
    const pages = Object.keys(entryPoints).map((specifier) => ({ specifier, name: specifier.replace('/', '-') }));
    for (const [index, module] of (project.children ?? []).entries()) module.name = pages[index]?.name ?? module.name;
    await app.generateOutputs(project);
    return new Map(
      pages.map(({ specifier, name }) => [
        `${name}.md`,
        readFileSync(join(out, `${name}.md`), 'utf8').replace(/^# .*/, `# API: ${specifier}`),
      ]),
    );
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}
