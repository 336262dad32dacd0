import { createDynamoClient } from '../adapters/dynamodb/client.ts';
import { createDocumentClient } from '../adapters/dynamodb/document-client.ts';
import { createSqsClient } from '../adapters/sqs/client.ts';
import { systemClock } from '../adapters/system.ts';
import { createOutboxTelemetry } from '../adapters/telemetry/outbox-telemetry.ts';
import type { Environment } from '../environment.ts';
import type { Serve } from '../function-parts.ts';
import type { OutboxParts } from './outbox-functions.ts';
import { serve } from './serve.ts';
import { withSelfTest } from './with-self-test.ts';

/** Creates the Lambda handler of the dispatch or sweep function. */
export function serveOutbox<Config extends Environment<'dispatch'>, Result>(
  name: 'dispatch' | 'sweep',
  config: Config,
  create: (config: Config, parts: OutboxParts) => Serve<Result>,
) {
  const telemetry = createOutboxTelemetry(config.metricNamespace);
  const dynamodb = createDocumentClient(createDynamoClient({ cacheMiddleware: false }));
  const parts = { telemetry, clock: systemClock, dynamodb, sqs: createSqsClient() };
  return serve(withSelfTest(create(config, parts), { name }), telemetry);
}
