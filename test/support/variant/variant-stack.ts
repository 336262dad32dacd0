import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { type AppStackOptions, createAppStack } from '../../../packages/local/stack/synth/app-stack.ts';
import type { StackSource } from '../../../packages/local/stack/synth/stack-source.ts';
import { buildRuntime } from '../../../scripts/build-runtime.ts';

export interface VariantOptions extends Pick<AppStackOptions, 'workDirectory' | 'context' | 'guardian'> {
  /** The module that replaces `lambda/webhooks.ts`. It exports `sources` and, optionally, `consumer`. */
  readonly entry: string;
  /** esbuild plugins that modify the functions' code. A proof run uses them to remove a guard. */
  readonly plugins?: readonly Plugin[] | undefined;
}

/** Creates the test application's stack with different sources or a modified runtime. */
export function createVariantStack({ entry, plugins = [], ...options }: VariantOptions): StackSource {
  const isChanged = plugins.length > 0;
  const runtime = join(options.workDirectory, 'runtime');
  const stack = createAppStack({
    ...options,
    directory: import.meta.dirname,
    receiver: undefined,
    context: { ...options.context, 'variant:entry': entry, ...(isChanged && { 'variant:runtime': runtime }) },
  });
  return {
    ...stack,
    async build() {
      if (isChanged) await buildRuntime({ outdir: runtime, plugins });
      return stack.build();
    },
  };
}
