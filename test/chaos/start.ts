import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { type LocalAwsOptions, startLocalAws } from '../../packages/local/start-local-aws.ts';
import { createVariantStack } from '../support/variant/variant-stack.ts';
import { type Scale, scaledDown } from './scaled-down.ts';

/** The shortest that the stack allows: a lease is a second longer, and the run waits for many of them. */
const SHORTEST_TIMEOUT_SECONDS = 3;

/** Invocations at once: two cores carry no more beside those of receive. */
const WORK_CONCURRENCY = 4;

export type DemoAwsOptions = Pick<
  LocalAwsOptions,
  'beforeAnswer' | 'dataDirectory' | 'dynamodbEndpoint' | 'onNotice' | 'pool'
> & {
  readonly scale: Scale;
  /** Attempts before an event is parked. */
  readonly maxAttempts: number;
  /** How long one delivery may take. @default 3 */
  readonly receiveSeconds?: number;
  /** How long one event of the queue may take. @default 3 */
  readonly workSeconds?: number;
  readonly plugins?: readonly Plugin[];
  /** @default false */
  readonly history?: boolean;
};

/** Local AWS on free ports with the sources and the consumer of the proof run; the sweep runs when it is told to. */
export const startDemoAws = ({
  scale,
  maxAttempts,
  receiveSeconds = SHORTEST_TIMEOUT_SECONDS,
  workSeconds = SHORTEST_TIMEOUT_SECONDS,
  plugins,
  history = false,
  ...options
}: DemoAwsOptions) =>
  startLocalAws({
    ...options,
    stateFile: false,
    schedules: false,
    stack: (run) =>
      scaledDown(
        createVariantStack({
          ...run,
          entry: join(import.meta.dirname, 'webhooks.ts'),
          context: {
            receiveTimeoutSeconds: String(receiveSeconds),
            workTimeoutSeconds: String(workSeconds),
            workConcurrency: String(WORK_CONCURRENCY),
            retryAfterSeconds: '1',
            maxAttempts: String(maxAttempts),
            sweepAfterSeconds: '5',
            history: String(history),
          },
          plugins,
        }),
        scale,
      ),
  });
