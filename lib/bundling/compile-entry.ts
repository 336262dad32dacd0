import { readFileSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { externalModules, isListed } from './external-modules.ts';
import { findEsbuild } from './find-esbuild.ts';
import type { BundlingOptions } from './options.ts';
import { findPackage, findUp, packageOf } from './packages.ts';
import { isRedirected } from './redirected-packages.ts';
import { findEntry, runEsbuild } from './run-esbuild.ts';

/**
 * Compiles the user's entry into one module that this process can import from any URL, for commands that call its functions.
 * Packages stay unbundled, so native modules and optional dependencies work without the construct's options.
 *
 * @param oncehook The URL that the entry gets when it imports `oncehook`.
 * @throws UserError if it does not build.
 */
export async function compileEntry(entry: string, oncehook: string, bundling: BundlingOptions = {}): Promise<string> {
  const file = findEntry(entry);
  const esbuild = createRequire(file)(findEsbuild([file, import.meta.filename]));
  const [filename, folder, url] = [
    JSON.stringify(file),
    JSON.stringify(dirname(file)),
    JSON.stringify(pathToFileURL(file)),
  ];
  // Flags such as `--alias` are relative to the folder in which the CDK runs the app.
  const app = Object.keys(bundling.esbuildArgs ?? {}).length > 0 ? findUp('cdk.json', process.cwd()) : undefined;
  const build = (plugin: Plugin) =>
    runEsbuild(esbuild, entry, bundling, {
      entryPoints: [{ in: file, out: 'entry' }],
      outdir: dirname(file),
      ...(app !== undefined && { absWorkingDir: dirname(app) }),
      target: `node${process.versions.node}`,
      define: {
        __filename: filename,
        __dirname: folder,
        'import.meta.filename': filename,
        'import.meta.dirname': folder,
        'import.meta.url': url,
      },
      banner: {
        js: `const require=(await import('node:module')).createRequire(${filename});`,
      },
      plugins: [linkOncehook(oncehook), plugin, otherFilesAsText(bundling)],
    });

  const importers = new Map<string, Map<string, string>>();
  await build(collectPackages(dirname(file), bundling, importers));
  const { outputFiles } = await build(
    externalModules(
      { entry, bundling: { externalModules: [...importers.keys()] }, layers: [null], target: 'host' },
      importers,
    ),
  );
  return outputFiles.find(({ path }) => path.endsWith('entry.js'))?.text ?? '';
}

const linkOncehook = (url: string): Plugin => ({
  name: 'link-oncehook',
  setup({ onResolve }) {
    onResolve({ filter: /^oncehook$/ }, ({ kind }) => ({
      path: kind === 'require-call' && url.startsWith('file:') ? fileURLToPath(url) : url,
      external: true,
    }));
    onResolve({ filter: /^file:/ }, () => ({ external: true }));
  },
});

/**
 * Collects the imports that stay unbundled, as the `importers` of `externalModules`: those for which Node loads the
 * same code as esbuild does, and those that only a layer can provide.
 */
const collectPackages = (
  folder: string,
  bundling: BundlingOptions,
  importers: Map<string, Map<string, string>>,
): Plugin => ({
  name: 'collect-packages',
  setup: ({ onResolve, resolve, initialOptions }) =>
    onResolve({ filter: /^([@\w]|\/opt\/)/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (pluginData === importers || isBuiltin(path)) return undefined;
      const isShared = isListed(bundling, path);
      const from = isShared ? folder : resolveDir;
      const found = await resolve(path, { kind, resolveDir: from, pluginData: importers });
      if (found.errors.length === 0) {
        const name = packageOf(path);
        const own = findPackage(name, from);
        const isCompiled = /node_modules.*\.[cm]?js$/.test(found.path) && findPackage(name, folder) !== undefined;
        if (!isCompiled || own === undefined) return undefined;
        // Node knows nothing of esbuild's flags, or of the `paths` of a tsconfig.
        const isElsewhere = !realpathSync(found.path).startsWith(own + sep);
        if (!isShared && (isElsewhere || isRedirected(own, folder, bundling, initialOptions))) return undefined;
      } else if (isShared && (await resolve(path, { kind, resolveDir, pluginData: importers })).errors.length === 0) {
        // Only the importer has a local copy of what a layer provides.
        return undefined;
      }
      importers.set(path, new Map(importers.get(path)).set(resolveDir, found.errors.length === 0 ? from : folder));
      return { external: true };
    }),
});

/**
 * Loads other file types, such as HTML templates, as text. The CLI needs this fallback when it does not know the
 * construct's `loader` option.
 */
const otherFilesAsText = ({ loader = {} }: BundlingOptions): Plugin => ({
  name: 'other-files-as-text',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.\w+$/, namespace: 'file' }, ({ path }) =>
      /\.([cm]?[jt]sx?|json)$/.test(path) || extname(path) in loader
        ? undefined
        : { contents: readFileSync(path), loader: 'text' },
    ),
});
