import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { BuildFailure, BuildOptions, BuildResult, Message } from 'esbuild';
import { UserError } from '../../lambda/core/user-error.ts';
import { addToList, adviseNodeModules } from './advise-setting.ts';
import { automaticJsx } from './automatic-jsx.ts';
import { decodeEsbuildArgs } from './esbuild-args.ts';
import { USE_FORWARD } from './framework-warnings.ts';
import type { BundlingOptions } from './options.ts';
import { packageAt, packageOf } from './packages.ts';

export type Esbuild = typeof import('esbuild');
export type Built = Pick<BuildResult<{ metafile: true; write: false }>, 'outputFiles' | 'metafile'>;

/** Returns the absolute path of the entry module. @throws UserError if it does not exist. */
export function findEntry(entry: string): string {
  if (existsSync(entry)) return resolve(entry);
  throw new UserError(`${entry} does not exist. Set entry to the module that exports \`sources\`.`);
}

/** Bundles into memory, with the user's options on top of `base`. @throws UserError with the first error and its fix. */
export async function runEsbuild(
  esbuild: Esbuild,
  entry: string,
  bundling: BundlingOptions,
  base: BuildOptions,
): Promise<Built> {
  try {
    const args = decodeEsbuildArgs(bundling.esbuildArgs);
    const userBanner = args.banner?.['js'] ?? '';
    // The usual banner of an ESM NodejsFunction declares `require` itself.
    const banner = /\brequire\s*=/.test(userBanner) ? userBanner : `${base.banner?.['js'] ?? ''}${userBanner}`;
    return await esbuild.build({
      legalComments: 'none',
      ...base,
      ...args,
      banner: { js: banner },
      define: { ...base.define, ...bundling.define, ...args.define },
      loader: Object.assign({}, bundling.loader, args.loader),
      plugins: [automaticJsx, ...(base.plugins ?? [])],
      write: false,
      metafile: true,
      bundle: true,
      platform: 'node',
      format: 'esm',
      logLevel: 'silent',
    });
  } catch (error) {
    throw new UserError(`${entry} does not build: ${explain(error, bundling)}`);
  }
}

const isBuildFailure = (error: unknown): error is BuildFailure =>
  error instanceof Error && Array.isArray(Reflect.get(error, 'errors'));

function explain(error: unknown, bundling: BundlingOptions): string {
  const errors = isBuildFailure(error) ? error.errors : [];
  const [first] = errors;
  if (first === undefined) return String(error);
  const { location, text } = first;
  if (location === null || packageAt(location.file) === 'esbuild') return `${text}\nCheck the bundling prop.`;
  return [`${location.file}:${location.line}:${location.column + 1}: ${text}`, ...fixesFor(errors, bundling)].join(
    '\n',
  );
}

/** The `text` loader silently corrupts bytes that are not UTF-8, so only these formats are advised to use it. */
const TEXT_FORMAT =
  /^\.(ejs|gql|graphql|handlebars|hbs|html?|liquid|md|mjml|mustache|njk|pem|pug|sql|svg|toml|xml|ya?ml)$/i;

/** Without this advice, the obvious fix for the missing export would remove the user's tables from the stack. */
const KEEP_TABLES =
  'Do not just delete defineTables, or a deployment removes its tables. Follow "Move the tables of defineTables" in docs/operations/upgrade-notes.md of Oncehook\'s commit ea86d8d1.';

function fixesFor(errors: readonly Message[], bundling: BundlingOptions): ReadonlySet<string> {
  const fixes = new Set<string>();
  const missing = new Set<string>();
  const loaders: Record<string, string> = {};
  for (const { text, location } of errors) {
    const [, specifier] = /^Could not resolve "([@\w].*)"/.exec(text) ?? [];
    const [, extension] = /^No loader is configured for "(.+?)"/.exec(text) ?? [];
    const owner = packageAt(location?.file ?? '');
    if (owner === 'next') fixes.add(`Most Next.js APIs work only inside its server. ${USE_FORWARD}`);
    if (/^No matching export .* "defineTables"/.test(text)) fixes.add(KEEP_TABLES);
    if (specifier !== undefined) missing.add(packageOf(specifier));
    else if (owner !== undefined) fixes.add(adviseNodeModules(bundling, owner));
    else if (extension === '.node') fixes.add('Load a native module from a layer, or from a package in nodeModules.');
    else if (extension !== undefined) loaders[extension] = TEXT_FORMAT.test(extension) ? 'text' : 'binary';
  }
  if (Object.keys(loaders).length > 0) {
    const all = Object.entries({ ...bundling.loader, ...loaders }).map(([key, loader]) => `'${key}': '${loader}'`);
    fixes.add(`To import it, set loader: { ${all.join(', ')} } in the bundling prop.`);
    fixes.add(
      'Your tests cannot load such an import, so prefer to list the file in bundling.copyFiles and use readFile.',
    );
  }
  if (missing.size > 0) {
    fixes.add(
      `Install the missing packages. If they are optional or come from a layer, ${addToList(bundling, 'externalModules', ...missing)}.`,
    );
  }
  return fixes;
}
