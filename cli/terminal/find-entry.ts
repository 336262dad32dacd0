import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { UserError } from '../../lambda/core/user-error.ts';
import { valueAt } from '../../lambda/providers/engine/read-location.ts';
import { readJson } from './read-json.ts';

/** Where a new project has it, and this repository. */
const USUAL_ENTRY = 'lambda/webhooks.ts';

/** The folder with `cdk.json`, from `start` upwards; where there is none, `start` itself. */
export function findProject(start: string): string {
  for (let folder = start; ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'cdk.json'))) return folder;
    if (folder === dirname(folder)) return start;
  }
}

/**
 * The module of the user's sources, as the construct was told in the project's last synth.
 *
 * @throws UserError when two receivers have two, and when there is none.
 */
export function findEntry(project: string): string {
  // The project may have been moved since.
  const synthesized = synthesizedEntries(join(project, 'cdk.out')).filter((path) => existsSync(path));
  const [entry = join(project, USUAL_ENTRY), ...others] = synthesized;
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
 * What constructs say of themselves is in the manifest or, as newer versions of the CDK have it, in a file beside it. A stage
 * has a folder of its own.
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
