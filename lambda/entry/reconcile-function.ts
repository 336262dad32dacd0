import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import type { SQSClient } from '@aws-sdk/client-sqs';
import { decodeRuleKeys, RULE_KEYS_KEY } from '../adapters/dynamodb/key-record.ts';
import { createReadItems, createReadRecords } from '../adapters/dynamodb/read-records.ts';
import { translateError } from '../adapters/dynamodb/translate-error.ts';
import { queueUnavailable } from '../adapters/queue-unavailable.ts';
import type { ObjectStore } from '../adapters/s3/body-store.ts';
import { readDepth } from '../adapters/sqs/queue-depth.ts';
import { dedupWindow } from '../core/inbox/dedup-window.ts';
import type { Environment } from '../environment.ts';
import { createHistoryTable } from '../extensions/history/adapters/history-table.ts';
import { createApiKeys } from '../extensions/reconcile/adapters/api-keys.ts';
import { createReconcileSource, type ReconcileSourceDeps } from '../extensions/reconcile/reconcile-source.ts';
import type { Serve } from '../function-parts.ts';
import { createParkedStore } from '../keep/parked-store.ts';

export interface ReconcileParts extends Pick<ReconcileSourceDeps, 'sources' | 'telemetry' | 'clock' | 'get' | 'post'> {
  readonly dynamodb: Pick<DynamoDBClient, 'send'>;
  /** Absent when event history is off. */
  readonly historyTable?: string | undefined;
  readonly sqs: Pick<SQSClient, 'send'>;
  readonly objects: ObjectStore;
  readonly secrets: Pick<SecretsManagerClient, 'send'>;
}

/**
 * Creates the function that compares a provider's event list with the inbox. Its Lambda event is the name of a source.
 */
export function createReconcileFunction(config: Environment<'reconcile'>, parts: ReconcileParts): Serve<void> {
  const { dynamodb, sqs, secrets, historyTable } = parts;
  const readRecords = createReadRecords(dynamodb, config.inboxTable);
  const readItems = createReadItems(dynamodb, config.inboxTable);
  const failRead = (error: unknown): never => {
    throw translateError(error, 'read');
  };
  const reconcileSource = createReconcileSource({
    ...parts,
    webhooksUrl: config.webhooksUrl,
    window: dedupWindow(config.dedupWindowDays),
    apiKeys: createApiKeys(secrets, config.apiKeysId),
    history: historyTable === undefined ? undefined : createHistoryTable(dynamodb, historyTable),
    inbox: { readMany: (keys) => readRecords(keys).catch(failRead) },
    // The function's role allows only `BatchGetItem`.
    readRuleKeys: async () => decodeRuleKeys((await readItems([RULE_KEYS_KEY]).catch(failRead)).get(RULE_KEYS_KEY)),
    async listParked() {
      // The DLQ comes first, because a dead letter moves from there to the bucket.
      const depth = await readDepth(sqs, config.eventsDlqUrl).catch((error) => {
        throw queueUnavailable('read the queue depth', error);
      });
      return depth > 0 ? () => true : createParkedStore(parts.objects, config.parkedBucket).listEventKeys();
    },
  });
  return (event, invocation) => reconcileSource(String(event), invocation);
}
