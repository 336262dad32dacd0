import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';
import { valueAt } from '../../lambda/providers/engine/read-location.ts';
import { readJson } from './read-json.ts';

/** The default entry module, as in a project created by `init`. */
const DEFAULT_ENTRY = 'lambda/webhooks.ts';

/** The nearest folder at or above `start` that has a `cdk.json`, or `start` if there is none. */
export function findProject(start: string): string {
  for (let folder = start; ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'cdk.json'))) return folder;
    if (folder === dirname(folder)) return start;
  }
}

/**
 * Finds the module that exports the user's sources: the construct's `entry` in the last synth, or else the default.
 *
 * @throws UserError if several receivers have different entries, or if the module does not exist.
 */
export function findEntry(project: string): string {
  // Skip paths that no longer exist, because the project may have moved since the synth.
  const synthesized = synthesizedEntries(join(project, 'cdk.out')).filter((path) => existsSync(path));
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

/**
 * Reads the entry paths from construct metadata, which is in the manifest or, in newer CDK versions, in a separate file
 * beside it. Each CDK stage has its own folder.
 */
function synthesizedEntries(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  const entries = new Set<string>();
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    if (name.startsWith('assembly-')) for (const entry of synthesizedEntries(path)) entries.add(entry);
    if (!/^manifest\.json$|\.metadata\.json$/.test(name)) continue;
    readJson(path, (_key, value) => {
      const entry = valueAt(value, ['type']) === 'oncehook' ? valueAt(value, ['data', 'entry']) : undefined;
      if (typeof entry === 'string') entries.add(entry);
      return value;
    });
  }
  return [...entries];
}
