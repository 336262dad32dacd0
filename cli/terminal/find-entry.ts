import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { fieldsOf, memberAt, valueAt } from '../../lambda/core/unknown-value.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { BundlingOptions } from '../../lib/bundling/options.ts';
import { findUp } from '../../lib/bundling/packages.ts';
import { projectRoot } from '../../lib/bundling/project-root.ts';
import { readJson } from './read-json.ts';

/** The default entry module, as in a project created by `init`. */
const DEFAULT_ENTRY = 'lambda/webhooks.ts';

/** The nearest folder at or above `start` that has a `cdk.json`, or `start` if there is none. */
export const findProject = (start: string): string => dirname(findUp('cdk.json', start) ?? join(start, 'cdk.json'));

/** The sentences to append to an error of the entry's code, if its relative paths start in the wrong folder. */
export function adviseProjectRoot(entry: string): string {
  const [root, app] = [projectRoot(entry), findProject(process.cwd())];
  if (root === process.cwd()) return '';
  // Outside the CDK app, a command would lose the emulator, the bundling prop and the AWS profile of `cdk.json`.
  return findProject(root) === app || !existsSync(join(app, 'cdk.json'))
    ? ` If it reads your files, run the command in the project's root, ${root}.`
    : ` If it reads files from the project's root, run the command in ${app}, and first link each file or folder there: ln -s "${join(root, 'PATH')}" PATH`;
}

/**
 * Finds the module that exports the user's sources: the construct's `entry` in the last synth, or else the default.
 *
 * @throws UserError if several receivers have different entries, or if the module does not exist.
 */
export function findEntry(project: string): string {
  const entries = new Set(synthesizedReceivers(join(project, 'cdk.out')).map(({ entry }) => entry));
  // Skip paths that no longer exist, because the project may have moved since the synth.
  const synthesized = [...entries].filter((path) => existsSync(path));
  const [entry = join(project, DEFAULT_ENTRY), ...others] = synthesized;
  if (others.length > 0) {
    const options = [entry, ...others].map((each) => `--entry ${relative(process.cwd(), each)}`);
    throw new UserError(`The app has ${options.length} receivers. Select one with ${options.join(' or ')}`);
  }
  if (existsSync(entry)) return entry;
  throw new UserError(
    `Cannot find ${relative(process.cwd(), entry)}. Run the command in your project, or pass the module that exports \`sources\` with --entry FILE.`,
  );
}

/** The construct's `bundling` prop in the last synth, unless no receiver has this entry, or their props differ. */
export function findBundling(project: string, entry: string): BundlingOptions | undefined {
  const [first, ...others] = synthesizedReceivers(join(project, 'cdk.out')).filter(
    (each) => each.entry === resolve(entry),
  );
  return others.every(({ bundling }) => isDeepStrictEqual(bundling, first?.bundling)) ? first?.bundling : undefined;
}

/**
 * The options of the last synth that decide what an import resolves to. The others, such as `define`, may be those of
 * another stage.
 */
export function findResolution(project: string, entry: string): BundlingOptions {
  let bundling: BundlingOptions | undefined;
  try {
    bundling = findBundling(project, entry);
  } catch (error) {
    // A command that is given its entry does not depend on a readable `cdk.out`.
    if (!(error instanceof UserError)) throw error;
  }
  const { nodeModules = [], externalModules = [], esbuildArgs = {}, loader = {} } = bundling ?? {};
  const flags = Object.entries(esbuildArgs).filter(([flag]) =>
    /^--(alias|conditions|main-fields|resolve-extensions|tsconfig)\b/.test(flag),
  );
  // Other files are loaded as text.
  const binary = Object.entries(loader).filter(([, name]) => name === 'binary');
  return { nodeModules, externalModules, loader: Object.fromEntries(binary), esbuildArgs: Object.fromEntries(flags) };
}

interface Receiver {
  readonly entry: string;
  readonly bundling: BundlingOptions | undefined;
}

/**
 * Reads the construct's metadata, which is in the manifest or, in newer CDK versions, in a separate file beside it. Each
 * CDK stage has its own folder.
 */
function synthesizedReceivers(folder: string): readonly Receiver[] {
  if (!existsSync(folder)) return [];
  const receivers: Receiver[] = [];
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    if (name.startsWith('assembly-')) receivers.push(...synthesizedReceivers(path));
    if (!/^manifest\.json$|\.metadata\.json$/.test(name)) continue;
    readJson(path, (_key, value) => {
      const { entry, loadWith } = fieldsOf(valueAt(value, ['type']) === 'oncehook' && valueAt(value, ['data']));
      // The construct validated these options before it wrote them.
      if (typeof entry === 'string')
        receivers.push({ entry, bundling: memberAt(loadWith, 'bundling') as Receiver['bundling'] });
      return value;
    });
  }
  return receivers;
}
