/** Entry point of the consume function, which applies messages from the outbox queue. */

import { consumer } from '#entry';
import { createDynamoClient } from '../adapters/dynamodb/client.ts';
import { createWindowRecorder } from '../adapters/dynamodb/window-record.ts';
import { mapStack } from '../adapters/source-map.ts';
import { createSqsClient } from '../adapters/sqs/client.ts';
import { systemChance, systemClock } from '../adapters/system.ts';
import { createConsumerTelemetry } from '../adapters/telemetry/consumer-telemetry.ts';
import { isSyntheticMessage } from '../core/self-test.ts';
import { UserError } from '../core/user-error.ts';
import { readEnvironment } from '../environment.ts';
import { createConsumeFunction } from './consume-function.ts';
import { rehearseMessage } from './rehearse.ts';
import { serve } from './serve.ts';
import { connectTargets } from './targets.ts';
import { warmUp } from './warm-up.ts';
import { withSelfTest } from './with-self-test.ts';

// The stack does not deploy this function unless the entry module exports a consumer.
if (consumer === undefined) {
  throw new UserError('The entry module does not export a `consumer`.');
}

const config = readEnvironment('consume', process.env);
const telemetry = createConsumerTelemetry(config.metricNamespace);
const sqs = createSqsClient();
const dynamodb = createDynamoClient();
const parts = {
  consumer,
  telemetry,
  mapStack,
  clock: systemClock,
  chance: systemChance,
  dynamodb,
  recordWindow: createWindowRecorder(dynamodb, config, systemClock),
  sqs,
  targets: connectTargets(sqs),
};
const consume = createConsumeFunction(config, parts);

// Most consumers call `fetch`, whose code Node.js loads at the first use of one of its classes.
await warmUp(telemetry, [
  parts.recordWindow,
  () => rehearseMessage(createConsumeFunction, config),
  () => new Headers(),
]);

export const handler = serve(
  withSelfTest(consume, {
    name: 'consume',
    config,
    parts,
    create: createConsumeFunction,
    isSynthetic: ({ messageAttributes }) => isSyntheticMessage(messageAttributes?.['id']?.stringValue ?? ''),
  }),
  telemetry,
);
