import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { inject, onTestFinished } from 'vitest';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { type LocalAwsOptions, startLocalAws } from '../../packages/local/emulator/start-local-aws.ts';
import { createAppStack } from '../../packages/local/stack/synth/app-stack.ts';
import type { BuiltStack, StackSource } from '../../packages/local/stack/synth/stack-source.ts';
import { resourcesOf } from '../../packages/local/stack/template/resource-types.ts';
import { recordOf } from '../../packages/local/stack/template/template.ts';
import { TEST_APP } from './app/paths.ts';
import { createVariantStack } from './variant/variant-stack.ts';

export interface TestAwsOptions extends LocalAwsOptions {
  /** The path of a sources module that replaces the test application's. */
  readonly entry?: string;
  /** esbuild plugins that modify the functions' code. */
  readonly plugins?: readonly Plugin[];
}

/** The maximum instances per function. Cold starts are CPU-bound, so more would only compete on a small machine. */
const INSTANCES = 4;

/**
 * Starts an isolated local emulator for a test, on the embedded DynamoDB by default. Its functions draw their jitter
 * between 0.4 and 0.6. The fault runs need the whole range, so they call `startLocalAws` instead.
 */
export function startTestAws({ entry, plugins, pool, stack, ...options }: TestAwsOptions = {}): Promise<LocalAws> {
  const { directory = TEST_APP, receiver } = options;
  const defaultStack: NonNullable<typeof stack> = (run) =>
    entry === undefined
      ? createAppStack({ ...run, directory, receiver })
      : createVariantStack({ ...run, entry, plugins });
  return startLocalAws({
    stateFile: false,
    pool: { maxInstances: INSTANCES, ...pool },
    stack: (run) => withNarrowJitter((stack ?? defaultStack)(run)),
    ...options,
  });
}

const withNarrowJitter = (stack: StackSource): StackSource => ({
  build: () => stack.build().then(addPreload),
  watch: (listener) =>
    stack.watch({ ...listener, onStack: (built, reloaded) => listener.onStack(addPreload(built), reloaded) }),
});

const PRELOAD = `--require ${JSON.stringify(join(import.meta.dirname, 'narrow-jitter.cjs'))}`;

function addPreload(built: BuiltStack): BuiltStack {
  const resources = new Map(built.template.resources);
  for (const resource of resourcesOf(built.template, 'AWS::Lambda::Function')) {
    const variables = recordOf(recordOf(resource.properties['Environment'])['Variables']);
    const Environment = { Variables: { ...variables, NODE_OPTIONS: `${PRELOAD} ${variables['NODE_OPTIONS'] ?? ''}` } };
    resources.set(resource.logicalId, { ...resource, properties: { ...resource.properties, Environment } });
  }
  return { ...built, template: { ...built.template, resources } };
}

/**
 * Returns options that run the emulator on DynamoDB Local if it is available, so that the same test shows that the
 * embedded DynamoDB is not more lenient. Tests stay isolated, because DynamoDB Local keeps one database per access key.
 */
export function onDynamoDbLocal(): Pick<LocalAwsOptions, 'dynamodbEndpoint'> {
  const dynamodbEndpoint = inject('dynamodbEndpoint');
  return dynamodbEndpoint === undefined ? {} : { dynamodbEndpoint };
}

/**
 * Keeps messages from the consumer until the test ends. A waiting message returns every few minutes, and that
 * return would start a requested retry, or park a held message.
 */
export async function pauseConsumer(aws: LocalAws): Promise<void> {
  onTestFinished(() => aws.mappings.resume('consume'));
  await aws.mappings.pause('consume');
}
