import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { UserError } from '../../../lambda/core/user-error.ts';
import type { Guardian } from '../processes/guardian.ts';
import { readAssembly, readJson, type SynthesizedStack } from '../template/assembly.ts';
import { LOCAL_ACCOUNT_ID, LOCAL_REGION } from '../template/physical-names.ts';
import { recordOf } from '../template/template.ts';

export interface SynthesisOptions {
  /** The folder with the app's `cdk.json`. */
  readonly directory: string;
  /** The output folder for the cloud assembly. */
  readonly outDir: string;
  /** Passed to the app as `ONCEHOOK_SOURCES`. */
  readonly sourcesFile?: string | undefined;
  /** CDK context values that override `cdk.json`, like `-c key=value`. */
  readonly context: Readonly<Record<string, string>>;
}

/**
 * Runs a CDK app as the `cdk` command does: first the `build` command in `cdk.json`, then the `app` command, both in a
 * shell. Function assets point at their original folders instead of copies, so a rebuilt bundle needs no new synthesis.
 *
 * @throws UserError if there is no app, or with the app's own output if it fails.
 */
export async function synthesize(options: SynthesisOptions, guardian: Guardian): Promise<readonly SynthesizedStack[]> {
  const { directory, outDir } = options;
  const { build, app, context } = await readProject(directory);
  const child = spawn(build === undefined ? app : `(${build}) && ${app}`, {
    shell: true,
    cwd: directory,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: {
      // Every reload compiles the CDK again, so share the emulator's cache, which is not in a shared temporary folder.
      // Node 22 has one from 22.8.
      NODE_COMPILE_CACHE: module.getCompileCacheDir?.(),
      ...process.env,
      // Put this process's Node.js and the app's local tools on the PATH, as an npm script would.
      PATH: [dirname(process.execPath), join(directory, 'node_modules/.bin'), process.env['PATH']].join(delimiter),
      ...(options.sourcesFile !== undefined && { ONCEHOOK_SOURCES: options.sourcesFile }),
      CDK_OUTDIR: outDir,
      CDK_DEFAULT_ACCOUNT: LOCAL_ACCOUNT_ID,
      CDK_DEFAULT_REGION: LOCAL_REGION,
      CDK_CONTEXT_JSON: JSON.stringify({ ...context, ...options.context, ...SYNTH_CONTEXT }),
      // Skip the CDK's schema validation, which takes twice as long as the rest of synthesis. `npx cdk` still runs it.
      CDK_VALIDATION: 'false',
    },
  });
  guardian.guard(child);
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (child.exitCode !== 0) throw new UserError(`CDK synthesis failed: ${reasonIn(errors) ?? reasonIn(output) ?? app}`);
  if (!existsSync(join(outDir, 'manifest.json')))
    throw new UserError(`\`${app}\` did not synthesize a stack: is it a CDK app?`);
  return readAssembly(outDir);
}

/**
 * Context that makes the CDK record construct paths, which identify the receiver's resources, and each function's code
 * folder.
 */
const SYNTH_CONTEXT = {
  'aws:cdk:enable-path-metadata': true,
  'aws:cdk:enable-asset-metadata': true,
  'aws:cdk:disable-asset-staging': true,
  // Skip bundling the app's other functions. They are not emulated, and building them can take minutes or require
  // Docker.
  'aws:cdk:bundling-stacks': [],
};

async function readProject(directory: string) {
  const file = join(directory, 'cdk.json');
  if (!existsSync(file))
    throw new UserError(`there is no cdk.json in ${directory}: run this command in the folder of your CDK app`);
  const { build, app, context } = { build: undefined, app: undefined, context: undefined, ...(await readJson(file)) };
  if (typeof app !== 'string')
    throw new UserError(`${file} has no "app". Set it to the command that runs your CDK app.`);
  // Cached results of context lookups, such as a VPC.
  const lookedUp = join(directory, 'cdk.context.json');
  return {
    build: typeof build === 'string' ? build : undefined,
    app,
    context: { ...(existsSync(lookedUp) && (await readJson(lookedUp))), ...recordOf(context) },
  };
}

/**
 * Extracts the reason from a failed app's output: Oncehook's own messages if there are any, and otherwise everything
 * except third-party stack frames.
 */
function reasonIn(output: string): string | undefined {
  const lines = output
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^\s+at .*(?:node:|node_modules)/.test(line));
  const own = lines.flatMap((line) => /^oncehook: (.*)/.exec(line)?.[1] ?? []);
  if (own.length > 0) return own.join('\n');
  return lines.length === 0 ? undefined : `\n${lines.join('\n')}`;
}
