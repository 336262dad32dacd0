import { basename, join, sep } from 'node:path';
import { RELEASE_VARIABLE } from '../../../../lambda/environment.ts';
import type { Guardian } from '../../base/guardian.ts';
import { extractReceiver } from '../template/extract-receiver.ts';
import { findReceiver } from '../template/receiver.ts';
import { resourcesOf } from '../template/resource-types.ts';
import type { BuiltStack, StackSource } from './stack-source.ts';
import { synthesize } from './synthesize.ts';
import { watchFiles } from './watch-files.ts';

export interface AppStackOptions {
  /** The folder with `cdk.json`. */
  readonly directory: string;
  /** Path of the receiver's construct. @default the only one */
  readonly receiver: string | undefined;
  /** A temporary folder for this run. */
  readonly workDirectory: string;
  readonly context: Readonly<Record<string, string>>;
  readonly guardian: Guardian;
}

/** Builds the receiver from a CDK app. Synthesis also bundles the functions, so every change reruns the app. */
export function createAppStack({ receiver, workDirectory, guardian, ...app }: AppStackOptions): StackSource {
  let latest: BuiltStack | undefined;

  async function build(): Promise<BuiltStack> {
    const stacks = await synthesize({ ...app, outDir: join(workDirectory, 'cdk.out') }, guardian);
    latest = extractReceiver(stacks, findReceiver(stacks, receiver));
    return latest;
  }

  return {
    build,
    async watch(listener) {
      let running: Promise<void> = Promise.resolve();
      let stopped = false;
      let isBuilding = false;

      let watching = { paths: '', stop: async () => {} };

      const follow = async (paths: readonly string[]): Promise<void> => {
        const previous = watching;
        if (previous.paths === paths.join()) return;
        const onChange = (): void => {
          if (!stopped) running = running.then(rebuild);
        };
        const stop = await watchFiles(paths, onChange, () => isBuilding);
        watching = { paths: paths.join(), stop };
        await previous.stop();
      };
      const rebuild = async (): Promise<void> => {
        const before = latest;
        isBuilding = true;
        try {
          const built = await build();
          await follow(sourceFiles(built));
          if (stopped) return;
          if (isSame(built, before, [CODE_HASH])) for (const key of functionsOf(built)) listener.onCode(key);
          else if (isSame(built, before, [CODE_HASH, RELEASE_VARIABLE])) listener.onStack(built, withRelease(built));
          else listener.onStack(built);
        } catch (error) {
          // After a failed build, watch the entire app folder, because the fix may be in a file that was not imported
          // before.
          await follow([app.directory, ...sourceFiles(before)]);
          if (!stopped) listener.onFailure(error instanceof Error ? error.message : String(error));
        }
        isBuilding = false;
      };
      await follow(sourceFiles(latest));
      return async () => {
        stopped = true;
        await running;
        await watching.stop();
      };
    },
  };
}

const sourceFiles = (built: BuiltStack | undefined): readonly string[] =>
  (built?.receiver.inputs ?? []).filter((file) => !file.split(sep).includes('node_modules'));

/** The property of a function that holds a hash of its code. */
const CODE_HASH = 'S3Key';

/** Whether two builds differ only in the properties that are named in `ignored`. */
const isSame = (built: BuiltStack, before: BuiltStack | undefined, ignored: readonly string[]): boolean =>
  before !== undefined && fingerprint(built, ignored) === fingerprint(before, ignored);

const fingerprint = ({ template, receiver }: BuiltStack, ignored: readonly string[]): string =>
  JSON.stringify([template.stackName, [...template.resources], receiver], (key, value) =>
    ignored.includes(key) ? undefined : value,
  );

const functionsOf = ({ template }: BuiltStack, containing = ''): readonly string[] =>
  resourcesOf(template, 'AWS::Lambda::Function')
    .filter((resource) => JSON.stringify(resource).includes(containing))
    .map(({ metadata }) => basename(String(metadata['aws:asset:path'])));

/** The functions that run the user's code. By default the release is a hash of that code, so an edit changes it. */
const withRelease = (built: BuiltStack): readonly string[] => functionsOf(built, RELEASE_VARIABLE);
