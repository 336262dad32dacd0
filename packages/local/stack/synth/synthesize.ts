import module from 'node:module';
import { runApp } from '../../../../cli/terminal/run-app.ts';
import type { Guardian } from '../../base/guardian.ts';
import { readAssembly, type SynthesizedStack } from '../template/assembly.ts';
import { LOCAL_ACCOUNT_ID, LOCAL_REGION } from '../template/physical-names.ts';

export interface SynthesisOptions {
  /** The folder with the app's `cdk.json`. */
  readonly directory: string;
  /** The output folder for the cloud assembly. */
  readonly outDir: string;
  /** CDK context values that override `cdk.json`, like `-c key=value`. */
  readonly context: Readonly<Record<string, string>>;
}

/**
 * Runs a CDK app for the emulator. Function assets point at their original folders instead of copies, so a rebuilt
 * bundle needs no new synthesis.
 *
 * @throws UserError if there is no app, or with the app's own output if it fails.
 */
export async function synthesize(options: SynthesisOptions, guardian: Guardian): Promise<readonly SynthesizedStack[]> {
  const { directory, outDir } = options;
  await runApp({
    directory,
    outDir,
    context: { ...options.context, ...SYNTH_CONTEXT },
    guard: guardian.guard,
    env: {
      // Every reload compiles the CDK again, so share the emulator's cache, which is not in a shared temporary folder.
      NODE_COMPILE_CACHE: module.getCompileCacheDir(),
      ...process.env,
      CDK_DEFAULT_ACCOUNT: LOCAL_ACCOUNT_ID,
      CDK_DEFAULT_REGION: LOCAL_REGION,
      // Skip the CDK's schema validation, which takes twice as long as the rest of synthesis. `npx cdk` still runs it.
      CDK_VALIDATION: 'false',
    },
  });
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
