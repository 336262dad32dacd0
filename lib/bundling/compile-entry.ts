import { readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { externalModules } from './external-modules.ts';
import { findEsbuild } from './find-esbuild.ts';
import type { BundlingOptions } from './options.ts';
import { findManifest, packageOf } from './packages.ts';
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
  const build = (plugin: Plugin) =>
    runEsbuild(esbuild, entry, bundling, {
      entryPoints: [{ in: file, out: 'entry' }],
      outdir: dirname(file),
      target: `node${process.versions.node}`,
      define: {
        __filename: filename,
        __dirname: folder,
        'import.meta.filename': filename,
        'import.meta.dirname': folder,
        'import.meta.url': url,
      },
      banner: {
        js: `const require=(await import('node:module')).createRequire(${filename});globalThis.process.getBuiltinModule??=require;`,
      },
      plugins: [linkOncehook(oncehook), plugin, otherFilesAsText(bundling)],
    });

  const packages: string[] = [];
  await build(collectPackages(dirname(file), packages));
  const { outputFiles } = await build(
    externalModules({ entry, bundling: { externalModules: packages }, layers: [null], target: 'host' }),
  );
  return outputFiles.find(({ path }) => path.endsWith('entry.js'))?.text ?? '';
}

const linkOncehook = (url: string): Plugin => ({
  name: 'link-oncehook',
  setup({ onResolve }) {
    onResolve({ filter: /^oncehook$/ }, () => ({ path: url, external: true }));
    onResolve({ filter: /^file:/ }, () => ({ external: true }));
  },
});

/** Collects the imports that Node can load from `folder`, and those that only a layer can provide. */
const collectPackages = (folder: string, packages: string[]): Plugin => ({
  name: 'collect-packages',
  setup: ({ onResolve, resolve }) =>
    onResolve({ filter: /^([@\w]|\/opt\/)/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (pluginData === packages || isBuiltin(path)) return undefined;
      const found = await resolve(path, { kind, resolveDir, pluginData: packages });
      const isCompiled =
        /node_modules.*\.[cm]?js$/.test(found.path) && findManifest(packageOf(path), folder) !== undefined;
      if (!isCompiled && found.errors.length === 0) return undefined;
      packages.push(path);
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
