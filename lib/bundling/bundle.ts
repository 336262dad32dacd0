import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { BuildFailure, BuildOptions, BuildResult } from 'esbuild';
import type { EntryDescription, EntryProblem } from '../../lambda/authoring/describe-entry.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { requireEsbuild } from './require-esbuild.ts';

/** Each is a module of `lambda/entry/`. */
export const FUNCTIONS = ['receive', 'work', 'dispatch', 'sweep', 'consume', 'deliver', 'reconcile'] as const;

export type FunctionName = (typeof FUNCTIONS)[number];

/** What Lambda calls: the export `handler` of the one module in a function's folder, ESM by its ending. */
export const HANDLER = 'index.handler';

export interface BundleOptions {
  /** The user's module, which exports `sources`, and `consumer` if there is one. A relative path counts from the working directory. */
  readonly entry: string;
  /** The folder of the runtime that was built ahead: `scripts/build-runtime.ts` says what is in it. */
  readonly runtime: string;
  /** Gets one folder a function, with what is deployed and nothing else. */
  readonly outdir: string;
}

export interface BundledFunctions {
  /** The folder that has one folder a function. */
  readonly bundles: string;
  readonly declarations: EntryDescription;
  /** The user's module, as an absolute path. */
  readonly entry: string;
  /** Every file that the bundles are made of, but for the runtime's: what to watch. */
  readonly inputs: readonly string[];
}

/** The name under which the runtime imports the user's module. */
export const ENTRY_NAME = 'oncehook-entry';

/** What few deployments ever load: a file of its own beside the bundles that import it dynamically. */
export const ON_DEMAND_FILE = 's3-client.mjs';

/**
 * Makes the functions: joins the user's module to the runtime, which has all else ready built. That takes the app's own
 * esbuild and a tenth of a second, without plugins, so that a construct can do it where it is made.
 *
 * What is declared is read by running the same code in a process of its own: it may be written in all that esbuild
 * takes, whatever the app itself is run by. Importing the module must have no effect.
 *
 * The bytes depend on the module, the runtime and esbuild alone. A bundle is replaced only after all were built.
 *
 * @throws UserError in one line, with file and line where there is one.
 */
export function bundleFunctions({ entry, runtime, outdir }: BundleOptions): BundledFunctions {
  const joining: Joining = { ...findEntry(entry), runtime: resolve(runtime) };

  const declarations = readEntry(joining);
  const isUsed: Partial<Record<FunctionName, boolean>> = {
    consume: declarations.consumer,
    reconcile: declarations.sources.some(({ reconcileEveryHours: hours }) => hours !== undefined),
  };
  const names = FUNCTIONS.filter((name) => isUsed[name] !== false);
  const { outputFiles, metafile } = joinAll(joining, names, { outdir: resolve(outdir), minify: true });

  for (const name of FUNCTIONS) rmSync(join(outdir, name), { recursive: true, force: true });
  for (const { path, contents } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
    const { imports = [] } = metafile.outputs[relative(process.cwd(), path).replaceAll('\\', '/')] ?? {};
    if (imports.some((imported) => imported.path === `./${ON_DEMAND_FILE}`)) {
      copyFileSync(join(joining.runtime, ON_DEMAND_FILE), join(dirname(path), ON_DEMAND_FILE));
    }
  }
  return {
    bundles: resolve(outdir),
    declarations,
    entry: joining.file,
    inputs: Object.keys(metafile.inputs)
      .map((path) => resolve(path))
      .filter((path) => dirname(path) !== joining.runtime),
  };
}

/**
 * The user's module as one that this Node.js imports from memory: for who needs the very values that it exports.
 *
 * @param oncehook URL of what it gets when it imports `oncehook`.
 * @throws UserError as {@link bundleFunctions}.
 */
export function compileEntry(entry: string, oncehook: string): string {
  const found = findEntry(entry);
  const { outputFiles } = bundle(found, {
    entryPoints: [found.file],
    outdir: dirname(found.file),
    target: OLDEST_NODE,
    external: [oncehook],
    alias: { oncehook },
    banner: requireFrom(JSON.stringify(found.file)),
  });
  return outputFiles[0]?.text ?? '';
}

interface Entry {
  /** As the user wrote it, for messages. */
  readonly entry: string;
  readonly file: string;
  readonly esbuild: typeof import('esbuild');
}

interface Joining extends Entry {
  readonly runtime: string;
}

function findEntry(entry: string): Entry {
  const file = resolve(entry);
  if (!existsSync(file)) throw new UserError(`there is no ${entry}, which should export \`sources\``);
  return { entry, file, esbuild: requireEsbuild([file, import.meta.filename]) };
}

type Built = BuildResult<{ metafile: true; write: false }>;

const joinAll = (joining: Joining, names: readonly string[], options: BuildOptions): Built =>
  bundle(joining, {
    target: 'node24',
    ...options,
    entryPoints: names.map((name) => ({ in: join(joining.runtime, `${name}.mjs`), out: `${name}/index` })),
    outExtension: { '.js': '.mjs' },
    external: [`./${ON_DEMAND_FILE}`],
    // One copy of `oncehook`, whichever the app would resolve.
    alias: { [ENTRY_NAME]: joining.file, oncehook: join(joining.runtime, 'oncehook.mjs') },
    banner: { js: REQUIRE_LATE },
  });

function bundle({ esbuild, entry }: Entry, options: BuildOptions): Built {
  try {
    return esbuild.buildSync({
      ...options,
      write: false,
      metafile: true,
      bundle: true,
      platform: 'node',
      format: 'esm',
      // Packages' ESM builds can be shaken; their CommonJS ones double a bundle.
      mainFields: ['module', 'main'],
      legalComments: 'none',
      logLevel: 'silent',
    });
  } catch (error) {
    throw new UserError(`${entry} does not build: ${firstErrorOf(error)}`);
  }
}

/** Packages in CommonJS call `require` for what Node has; our own modules call what Node 20 got with its 16th version. */
const requireFrom = (place: string) => ({
  js:
    `import{createRequire as createOncehookRequire}from'node:module';const require=createOncehookRequire(${place});` +
    'process.getBuiltinModule??=require;',
});

/** The same for a function, which waits with making it until a package calls it: few do, and every start would pay. */
const REQUIRE_LATE =
  "const require=(()=>{let r;const get=()=>r??=process.getBuiltinModule('module').createRequire(import.meta.url);" +
  'return new Proxy(()=>{},{apply:(_,__,[id])=>get()(id),get:(_,name)=>get()[name]})})();';

/** The Node that runs an app or the command line may be older than the one of the functions. */
const OLDEST_NODE = 'node20';

/** esbuild's first error as `file:line:column: text`, or the message of anything else. */
function firstErrorOf(error: unknown): string {
  if (!isBuildFailure(error)) return error instanceof Error ? error.message : String(error);
  const [{ location, text } = { location: null, text: error.message }] = error.errors;
  return location === null ? text : `${location.file}:${location.line}:${location.column + 1}: ${text}`;
}

const isBuildFailure = (error: unknown): error is BuildFailure =>
  error instanceof Error && Array.isArray(Reflect.get(error, 'errors'));

/** Longer than any import that has no effects. */
const LONGEST_IMPORT_MS = 30_000;

function readEntry(joining: Joining): EntryDescription {
  const { outputFiles } = joinAll(joining, ['describe'], {
    // Nothing is written: the places in an error are told from here, where the bundle runs.
    outdir: dirname(joining.file),
    target: OLDEST_NODE,
    sourcemap: 'inline',
    sourcesContent: false,
  });
  const child = spawnSync(process.execPath, ['--enable-source-maps', '--input-type=module'], {
    input: outputFiles[0]?.text,
    cwd: dirname(joining.file),
    // What the app is run with, such as `--import tsx`, is not for a bundle.
    env: { ...process.env, NODE_OPTIONS: '' },
    stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
    timeout: LONGEST_IMPORT_MS,
    encoding: 'utf8',
  });
  const answer = child.output?.[3] ?? '';
  if (answer === '') {
    const reason = child.stderr?.trim().split('\n').at(-1) || child.error?.message || `it ended with ${child.status}`;
    throw new UserError(`${joining.entry} cannot be loaded: ${reason}`);
  }
  const described: EntryDescription | EntryProblem = JSON.parse(answer);
  if ('problem' in described) throw new UserError(`${joining.entry} ${described.problem}`);
  return described;
}
