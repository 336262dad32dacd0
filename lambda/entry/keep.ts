/** Entry point of the keeper, which moves dead letters to the bucket of parked work, and counts them every minute. */
import { createDynamoClient } from '../adapters/dynamodb/client.ts';
import { createBodyStore } from '../adapters/s3/body-store.ts';
import { systemClock } from '../adapters/system.ts';
import { createLog } from '../adapters/telemetry/log.ts';
import { readEnvironment } from '../environment.ts';
import { createKeepFunction } from './keep-function.ts';
import { serve } from './serve.ts';
import { withSelfTest } from './with-self-test.ts';

const config = readEnvironment('keep', process.env);
const log = createLog(config.metricNamespace);
const objects = createBodyStore(config.bodiesBucket);
const keep = createKeepFunction(config, { log, clock: systemClock, dynamodb: createDynamoClient(), objects });

export const handler = serve(withSelfTest(keep, { name: 'keep', objects }), log);
