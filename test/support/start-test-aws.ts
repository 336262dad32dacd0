import type { Plugin } from 'esbuild';
import { inject } from 'vitest';
import type { LocalAws } from '../../packages/local/local-aws.ts';
import { type LocalAwsOptions, startLocalAws } from '../../packages/local/start-local-aws.ts';
import { createVariantStack } from './variant/variant-stack.ts';

export interface TestAwsOptions extends LocalAwsOptions {
  /** A module of sources in the place of the example's. */
  readonly entry?: string;
  /** Change what the functions are built of. */
  readonly plugins?: readonly Plugin[];
}

/** Of each function. A start is all processor time, so more of them would only stand in line on a small machine. */
const INSTANCES = 4;

/** A local emulator of the test's own, on the embedded DynamoDB. */
export const startTestAws = ({ entry, plugins, pool, ...options }: TestAwsOptions = {}): Promise<LocalAws> =>
  startLocalAws({
    stateFile: false,
    pool: { maxInstances: INSTANCES, ...pool },
    ...(entry !== undefined && { stack: (run) => createVariantStack({ ...run, entry, plugins }) }),
    ...options,
  });

/**
 * Puts a local emulator on DynamoDB Local, if there is a Java for it: so the same test says that the embedded one is no
 * easier to please. A database there is known by its access key, so tables are a test's own all the same.
 */
export function onDynamoDbLocal(): Pick<LocalAwsOptions, 'dynamodbEndpoint'> {
  const dynamodbEndpoint = inject('dynamodbEndpoint');
  return dynamodbEndpoint === undefined ? {} : { dynamodbEndpoint };
}
