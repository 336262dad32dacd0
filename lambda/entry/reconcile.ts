/**
 * Entry point of the reconcile function, which runs every few hours to find events that a provider sent but Oncehook
 * never received.
 */
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { sources } from '#entry';
import { createDynamoClient } from '../adapters/dynamodb/client.ts';
import { createGet, createPost } from '../adapters/http/request.ts';
import { createBodyStore } from '../adapters/s3/body-store.ts';
import { createClient } from '../adapters/sdk-client.ts';
import { createSqsClient } from '../adapters/sqs/client.ts';
import { systemClock } from '../adapters/system.ts';
import { seconds } from '../core/time.ts';
import { readEnvironment, readHistoryConfig } from '../environment.ts';
import { createReconcileTelemetry } from '../extensions/reconcile/adapters/reconcile-telemetry.ts';
import { createReconcileFunction } from './reconcile-function.ts';
import { serve } from './serve.ts';
import { withSelfTest } from './with-self-test.ts';

/** The timeout for one request to a provider's API, such as a page of its event list. */
const RESPONSE_TIMEOUT = seconds(30);

const config = readEnvironment('reconcile', process.env);
const telemetry = createReconcileTelemetry(config.metricNamespace);
const reconcile = createReconcileFunction(config, {
  sources,
  telemetry,
  clock: systemClock,
  get: createGet(RESPONSE_TIMEOUT),
  post: createPost(RESPONSE_TIMEOUT),
  dynamodb: createDynamoClient(),
  historyTable: readHistoryConfig(process.env)?.table,
  sqs: createSqsClient(),
  objects: createBodyStore(config.parkedBucket),
  secrets: createClient(SecretsManagerClient, 'SECRETS_MANAGER', 1500),
});

export const handler = serve(withSelfTest(reconcile, { name: 'reconcile' }), telemetry);
