/**
 * The program that tells a synth what the user's module declares. It runs with that module in it, as the functions do,
 * and answers on file descriptor 3: the module may print what it likes.
 */
import { writeSync } from 'node:fs';
import { describeEntry, type EntryDescription, type EntryProblem } from '../authoring/describe-entry.ts';
import { UserError } from '../core/user-error.ts';
import { checkReconcile } from '../reconcile/choose-api.ts';

async function describe(): Promise<EntryDescription | EntryProblem> {
  try {
    const module = await import('../webhooks.ts');
    const described = describeEntry(module);
    // Here, and not where sources are defined: no other function than `reconcile` has the providers' APIs in it.
    if (!('problem' in described)) for (const source of module.sources.values()) checkReconcile(source);
    return described;
  } catch (error) {
    return { problem: `cannot be loaded: ${reasonOf(error)}` };
  }
}

/** What was thrown, and where, unless it is a definition that says for itself what is wrong with it. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error instanceof UserError) return error.message;
  const [, place] = /([^\s()]+:\d+:\d+)\)?$/m.exec(error.stack ?? '') ?? [];
  return `${error.name}: ${error.message}${place === undefined ? '' : ` (${place})`}`;
}

writeSync(3, JSON.stringify(await describe()));
// The module may have begun something that would keep this process.
process.exit();
