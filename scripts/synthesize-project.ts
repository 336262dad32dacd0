import { execFileSync } from 'node:child_process';
import { globSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const root = resolve(import.meta.dirname, '..');

export interface Resource {
  readonly Type: string;
  readonly Properties?: Readonly<Record<string, unknown>>;
  readonly DeletionPolicy?: string;
  readonly DependsOn?: readonly string[];
}

/** Resolves `oncehook/cdk` to the source, because the projects in this repository are not installed. */
const USE_SOURCE = `import { registerHooks } from 'node:module';
const source = ${JSON.stringify(pathToFileURL(join(root, 'lib/oncehook.ts')))};
registerHooks({ resolve: (name, context, next) => next(name === 'oncehook/cdk' ? source : name, context) });`;

/**
 * Runs a CDK app in one of this repository's project templates. `dist/runtime` must be built.
 *
 * @param app The arguments of `node`.
 * @returns The resources of its only stack, by logical ID.
 */
export function synthesizeProject(
  folder: string,
  context: Readonly<Record<string, string>> = {},
  app: readonly string[] = ['bin/app.ts'],
): Readonly<Record<string, Resource>> {
  using outdir = mkdtempDisposableSync(join(tmpdir(), 'oncehook-project-'));
  execFileSync(process.execPath, ['--import', `data:text/javascript,${encodeURIComponent(USE_SOURCE)}`, ...app], {
    cwd: join(root, folder),
    env: {
      ...process.env,
      CDK_OUTDIR: outdir.path,
      CDK_CONTEXT_JSON: JSON.stringify(context),
      CDK_VALIDATION: 'false',
    },
  });
  const [template = ''] = globSync(join(outdir.path, '*.template.json'));
  return JSON.parse(readFileSync(template, 'utf8')).Resources;
}
