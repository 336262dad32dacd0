/**
 * Entry point of the deliver function. It fans out each outbox message to its targets, and posts the resulting messages
 * of the deliveries queue.
 */
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { createHttpPost } from '../adapters/http/post.ts';
import { createClient } from '../adapters/sdk-client.ts';
import { createSigningSecrets } from '../adapters/secrets/signing-secrets.ts';
import { createSqsClient } from '../adapters/sqs/client.ts';
import { createMessageVisibility } from '../adapters/sqs/message-visibility.ts';
import { systemChance, systemClock } from '../adapters/system.ts';
import { isPublicAddress } from '../authoring/public-address.ts';
import { readTargets } from '../authoring/read-targets.ts';
import { UserError } from '../core/user-error.ts';
import { readEnvironment } from '../environment.ts';
import { createDeliverTelemetry } from '../extensions/outbound-webhooks/adapters/deliver-telemetry.ts';
import { createDeliveriesQueue } from '../extensions/outbound-webhooks/adapters/deliveries-queue.ts';
import { createDeliver } from '../extensions/outbound-webhooks/deliver.ts';
import { processBatch } from '../work/process-batch.ts';
import { readMessages } from '../work/read-messages.ts';
import { serve } from './serve.ts';
import { withSelfTest } from './with-self-test.ts';

const config = readEnvironment('deliver', process.env);
// The stack has validated the targets. They are validated again in case someone has since edited the function's
// environment.
const { targets, problems } = readTargets(config.deliverTo);
if (problems.length > 0) throw new UserError(problems.join('\n'));

const deliveries = { url: config.deliveriesQueueUrl, isFifo: config.outboxFifo };
const telemetry = createDeliverTelemetry(config.metricNamespace);
const clock = systemClock;
const sqs = createSqsClient();
const secretsClient = createClient(SecretsManagerClient, 'SECRETS_MANAGER', 1500);
const deliver = createDeliver({
  targets,
  deliveries: createDeliveriesQueue(sqs, deliveries),
  visibility: createMessageVisibility(sqs, deliveries.url, telemetry),
  secrets: createSigningSecrets(secretsClient, config.signingSecretId, clock),
  post: createHttpPost({ isAllowed: isPublicAddress }),
  clock,
  chance: systemChance,
  telemetry,
});

export const handler = serve(
  withSelfTest((event, invocation) => processBatch(readMessages(event), (message) => deliver(message, invocation)), {
    name: 'deliver',
  }),
  telemetry,
);
