/**
 * Checks that a function reaches its services and has its permissions, with requests that cannot change anything: writes
 * have a condition that is never true, and batches are empty. Only the keeper writes, an empty object that it deletes again.
 * A failed condition shows that the request was authorized.
 * A validation error does not, because AWS validates some requests before it authorizes them.
 *
 * @see https://github.com/ExtendDB/extenddb/blob/063490208335225545eb56eb645cc584f48dfe54/crates/server/src/leading_keys.rs
 */
import {
  BatchGetItemCommand,
  DeleteItemCommand,
  DynamoDBClient,
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  ScanCommand,
  TransactWriteItemsCommand,
  UpdateItemCommand,
} from '@aws-sdk/client-dynamodb';
import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import {
  ChangeMessageVisibilityBatchCommand,
  DeleteMessageBatchCommand,
  GetQueueAttributesCommand,
  SendMessageBatchCommand,
} from '@aws-sdk/client-sqs';
import { buildSample } from '../../adapters/dynamodb/window-record.ts';
import type { ObjectStore } from '../../adapters/s3/body-store.ts';
import { createClient } from '../../adapters/sdk-client.ts';
import { createSqsClient } from '../../adapters/sqs/client.ts';
import { SEQUENCES, WINDOWS_KEY } from '../../contract.ts';
import { isOncehookError } from '../../core/errors.ts';
import { once } from '../../core/once.ts';
import type { BodyStore } from '../../core/ports.ts';
import { type Permission, SELF_TEST_SOURCE } from '../../core/self-test.ts';
import { fieldsOf, memberAt } from '../../core/unknown-value.ts';
import { readHistoryConfig, readKnown, readTargetsConfig } from '../../environment.ts';
import type { Host } from './host.ts';

interface Probe extends Permission {
  readonly send: () => Promise<unknown>;
}

type TableActions = Readonly<Record<string, readonly string[]>>;

/** The errors that the probes are designed to cause. */
const EXPECTED = /Validation|ConditionalCheckFailed|TransactionCanceled|EmptyBatchRequest|MissingParameter/;

/** The error's name and any denied action. The rest of its message could quote the request. */
export function describeError(error: unknown): string {
  const { name, code, message } = fieldsOf(isOncehookError(error) ? error.cause : error);
  const denied = /not authorized to perform: ([\w-]+:\w+)/.exec(String(message))?.[1];
  return denied === undefined ? String(code ?? name) : `the role lacks ${denied}`;
}

interface PermissionsResult {
  readonly probes: number;
  readonly problems: readonly string[];
  readonly inconclusive: readonly Permission[];
}

/** Runs the probes of one function. Lambda's polling and the other functions' S3 writes are left to the synthetic events. */
export async function checkPermissions(host: Host, tables: TableActions): Promise<PermissionsResult> {
  const [results, buses] = await Promise.all([
    Promise.all(probesOf(host, tables).map(runProbe)),
    Promise.all(checkBuses(host)),
  ]);
  return {
    probes: results.length + buses.length,
    problems: [...results.flatMap(({ problem }) => problem ?? []), ...buses.flat()],
    inconclusive: results.flatMap(({ inconclusive }) => inconclusive ?? []),
  };
}

/** Returns neither field if the function has the permission. */
async function runProbe({ action, resource, send }: Probe): Promise<{ problem?: string; inconclusive?: Permission }> {
  try {
    await send();
    return {};
  } catch (error) {
    const reason = describeError(error);
    if (!EXPECTED.test(reason)) return { problem: `${action} on ${resource} failed: ${reason}` };
    // A transaction is also cancelled if its key is invalid.
    const cause = String(memberAt(error, 'CancellationReasons', 0, 'Code') ?? reason);
    return /ConditionalCheckFailed/.test(cause) ? {} : { inconclusive: { action, resource } };
  }
}

/**
 * Describes each bus with the function's own client, so that this module does not bundle EventBridge's. `PutEvents` has no
 * probe, because only an entry names the bus on which it is authorized.
 */
const checkBuses = (host: Host): readonly Promise<readonly string[]>[] =>
  Object.entries(readTargetsConfig(process.env))
    .filter(([, target]) => 'bus' in target)
    .map(async ([name]) => {
      const problem = 'parts' in host ? await host.parts.targets?.checkBus(name) : undefined;
      return problem === undefined ? [] : [`target ${name}: ${problem}`];
    });

const READ_WRITE = ['GetItem', 'PutItem', 'UpdateItem'];
const SEND = ['SendMessage'];
const POLL = ['DeleteMessage', 'ChangeMessageVisibility', 'GetQueueAttributes'];

/** Mirrors `lib/resources/grants.ts`. A resource that is not in the function's environment has no probes. */
function probesOf(host: Host, actionsOf: TableActions): readonly Probe[] {
  const config = readKnown(process.env);
  const history = readHistoryConfig(process.env);
  const applying = [
    ...onTable(config.inboxTable, READ_WRITE),
    ...onTable(config.outboxTable, ['PutItem']),
    ...onTable(config.sequencesTable, ['GetItem', 'UpdateItem'], SEQUENCES.partitionKey),
    ...onTable(history?.table, [...READ_WRITE, 'BatchGetItem']),
    // The probes use a key attribute that no item in the user's tables has, so they cannot match one.
    ...Object.entries(config.tables ?? {}).flatMap(([key, name]) =>
      onTable(name, actionsOf[key] ?? [], 'oncehookProbe'),
    ),
    ...[config.eventsQueueUrl, config.eventsDlqUrl, config.outboxDlqUrl, history?.queueUrl].flatMap((url) =>
      onQueue(url, SEND),
    ),
    ...Object.values(readTargetsConfig(process.env)).flatMap((target) =>
      'queue' in target ? onQueue(target.queue, SEND) : [],
    ),
    ...[config.signingSecretId, ...Object.values(config.secrets ?? {})].flatMap(onSecret),
  ];
  const dispatching = [
    ...onTable(config.outboxTable, ['UpdateItem', 'DeleteItem']),
    ...onQueue(config.outboxQueueUrl, SEND),
  ];
  switch (host.name) {
    case 'receive':
      return applying;
    case 'work':
      return [
        ...applying,
        ...onTable(history?.table, ['DeleteItem']),
        ...[config.eventsQueueUrl, history?.queueUrl].flatMap((url) => onQueue(url, POLL)),
        ...[config.bodiesBucket, history?.bucket].flatMap((bucket) => readsBucket(host.parts.bodies, bucket)),
      ];
    case 'consume':
      return [...applying, ...onQueue(config.outboxQueueUrl, POLL)];
    case 'dispatch':
      return dispatching;
    case 'sweep':
      return [...dispatching, ...onTable(config.outboxTable, ['Scan']), ...onWindowRecord(config.inboxTable)];
    case 'keep':
      return [
        ...onTable(config.inboxTable, ['BatchGetItem']),
        ...[config.eventsDlqUrl, config.outboxDlqUrl, config.deliveriesDlqUrl].flatMap((url) =>
          onQueue(url, ['DeleteMessage', 'GetQueueAttributes']),
        ),
        ...[config.bodiesBucket, config.parkedBucket].flatMap((bucket) => readsBucket(host.objects, bucket)),
        ...writesBucket(host.objects, config.parkedBucket),
      ];
    case 'deliver':
      return [...onQueue(config.deliveriesQueueUrl, [...SEND, ...POLL]), ...onSecret(config.signingSecretId)];
    case 'reconcile':
      return [
        ...onTable(config.inboxTable, ['BatchGetItem']),
        ...onQueue(config.eventsDlqUrl, ['GetQueueAttributes']),
        ...onSecret(config.apiKeysId),
      ];
  }
}

/** Generous, because all probes open their connections at once. */
const TIMEOUT_MS = 3000;

const dynamodb = createClient(DynamoDBClient, 'DYNAMODB', TIMEOUT_MS);
const sqs = createSqsClient(TIMEOUT_MS);
const secretsManager = createClient(SecretsManagerClient, 'SECRETS_MANAGER', TIMEOUT_MS);

const select = (
  service: string,
  resource: string,
  actions: readonly string[],
  requests: Readonly<Record<string, Probe['send']>>,
): readonly Probe[] =>
  Object.entries(requests).flatMap(([action, send]) =>
    actions.includes(action) ? [{ action: `${service}:${action}`, resource, send }] : [],
  );

function onTable(
  TableName: string | undefined,
  actions: readonly string[],
  keyName = 'id',
  key = `${SELF_TEST_SOURCE}#probe`,
): readonly Probe[] {
  if (TableName === undefined) return [];
  const value = { S: key };
  const Key = { [keyName]: value };
  const never = { TableName, ConditionExpression: 'attribute_exists(probe) AND attribute_not_exists(probe)' };
  const byKey = { KeyConditionExpression: `${keyName} = :key`, ExpressionAttributeValues: { ':key': value } };
  return select('dynamodb', TableName, actions, {
    GetItem: () => dynamodb.send(new GetItemCommand({ TableName, Key })),
    BatchGetItem: () => dynamodb.send(new BatchGetItemCommand({ RequestItems: { [TableName]: { Keys: [Key] } } })),
    Query: () => dynamodb.send(new QueryCommand({ TableName, ...byKey })),
    Scan: () => dynamodb.send(new ScanCommand({ TableName, Limit: 1, Select: 'COUNT' })),
    PutItem: () => dynamodb.send(new PutItemCommand({ ...never, Item: Key })),
    UpdateItem: () => dynamodb.send(new UpdateItemCommand({ ...never, Key, UpdateExpression: 'REMOVE probe' })),
    DeleteItem: () => dynamodb.send(new DeleteItemCommand({ ...never, Key })),
    ConditionCheckItem: () =>
      dynamodb.send(new TransactWriteItemsCommand({ TransactItems: [{ ConditionCheck: { ...never, Key } }] })),
  });
}

function onWindowRecord(inbox: string | undefined): readonly Probe[] {
  if (inbox === undefined) return [];
  const sample = { action: 'dynamodb:Scan', resource: inbox, send: () => dynamodb.send(buildSample(inbox, 1)) };
  return [...onTable(inbox, ['UpdateItem'], 'id', WINDOWS_KEY), sample];
}

function onQueue(QueueUrl: string | undefined, actions: readonly string[]): readonly Probe[] {
  if (QueueUrl === undefined) return [];
  const empty = { QueueUrl, Entries: [] };
  return select('sqs', QueueUrl.replace(/.*\//, ''), actions, {
    SendMessage: () => sqs.send(new SendMessageBatchCommand(empty)),
    DeleteMessage: () => sqs.send(new DeleteMessageBatchCommand(empty)),
    ChangeMessageVisibility: () => sqs.send(new ChangeMessageVisibilityBatchCommand(empty)),
    GetQueueAttributes: () => sqs.send(new GetQueueAttributesCommand({ QueueUrl })),
  });
}

/** The key is outside the prefixes that the keeper and the commands list. */
const PROBE_KEY = `${SELF_TEST_SOURCE}/probe`;

/** It also fails without `s3:ListBucket`, because S3 then reports the missing object as access denied. */
const readsBucket = (objects: Pick<BodyStore, 'get'>, bucket: string | undefined): readonly Probe[] =>
  bucket === undefined
    ? []
    : select('s3', bucket, ['GetObject'], { GetObject: () => objects.get({ bucket, key: PROBE_KEY }) });

function writesBucket(objects: ObjectStore, bucket: string | undefined): readonly Probe[] {
  if (bucket === undefined) return [];
  const key = `${PROBE_KEY}-write`;
  const put = once(() => objects.put(key, new Uint8Array(), bucket));
  const remove = () => objects.delete({ bucket, key });
  return select('s3', bucket, ['PutObject', 'DeleteObject'], {
    PutObject: put,
    DeleteObject: () => put().then(remove, remove),
  });
}

function onSecret(SecretId: string | undefined): readonly Probe[] {
  if (SecretId === undefined) return [];
  return [
    {
      action: 'secretsmanager:GetSecretValue',
      resource: SecretId,
      send: () => secretsManager.send(new GetSecretValueCommand({ SecretId })),
    },
  ];
}
