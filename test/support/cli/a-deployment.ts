import { DescribeTableCommand, type DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { Deployment } from '../../../cli/aws/deployment.ts';
import type { Inspection } from '../../../cli/aws/inspection.ts';
import type { DataPoint, MetricPeriod } from '../../../cli/aws/metrics.ts';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import { createOperatorOutbox } from '../../../cli/aws/operator-outbox.ts';
import { createOperatorSequences } from '../../../cli/aws/operator-sequences.ts';
import { createOperatorWorker } from '../../../cli/aws/operator-worker.ts';
import { createUserTables } from '../../../cli/aws/user-tables.ts';
import type { MetricName } from '../../../lambda/contract.ts';
import { withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { TABLES } from '../config.ts';
import { createMemoryStage, type DynamoStage } from '../dynamodb-stage.ts';
import { createManualClock } from '../manual-clock.ts';
import { createMemoryBodies } from '../memory-bodies.ts';
import { createProtocol } from '../protocol.ts';
import { aQueue } from './a-queue.ts';
import { aSecretStore } from './a-secret-store.ts';
import { aWorkerMapping } from './a-worker-mapping.ts';
import { anOperator } from './an-operator.ts';
import { mirrorDlqs } from './mirrored-dlqs.ts';

/**
 * An in-memory deployment and a simulated operator who runs CLI commands against it. Events go through the real
 * protocol.
 */
export async function anOperatorOfADeployment({
  hasDeliveries = false,
  isOutboxFifo = false,
  typed,
}: {
  hasDeliveries?: boolean;
  isOutboxFifo?: boolean;
  typed?: string;
} = {}) {
  const clock = createManualClock();
  const stage = await createMemoryStage();
  const protocol = createProtocol(stage, { clock });
  const client = describing(stage);
  const { objects, stored: storedBodies } = createMemoryBodies();
  const secrets = aSecretStore(
    JSON.stringify({
      stripe: ['whsec_0123456789abcdef'],
      github: ['a secret of github, long enough'],
      bazaar: [`whsec_${Buffer.alloc(24, 7).toString('base64')}`],
    }),
  );
  const apiKeys = aSecretStore();
  const queues = {
    events: aQueue(clock),
    eventsDlq: aQueue(clock),
    outbox: aQueue(clock, isOutboxFifo),
    outboxDlq: aQueue(clock, isOutboxFifo),
    deliveries: aQueue(clock),
    deliveriesDlq: aQueue(clock),
  };
  const asked: { source: string | undefined; period: MetricPeriod }[] = [];
  const points = new Map<MetricName, readonly number[]>([['OutboxOldestMs', [0]]]);
  /** Time series, keyed by source and metric, such as `stripe Received`. */
  const series = new Map<string, readonly DataPoint[]>();
  const inspection = healthyInspection();
  const mapping = aWorkerMapping();
  const deployment: Deployment = {
    webhooksUrl: 'https://api.example.test/webhooks',
    isLocal: false,
    metricNamespace: 'Oncehook/Oncehook-test',
    outboxQueueName: isOutboxFifo ? 'outbox.fifo' : 'outbox',
    sourceNames: ['stripe', 'github', 'bazaar'].map(withoutTenant),
    sourcesWithTenants: [],
    createdAt: undefined,
    sources: async () => undefined,
    readSources: async () => undefined,
    hasDeliveries,
    hasConsumer: async () => true,
    topics: async () => undefined,
    inbox: async () => createOperatorInbox({ client, table: TABLES.inbox, isLocal: false }),
    outbox: async () => createOperatorOutbox({ client, table: TABLES.outbox, isLocal: false }),
    sequences: async () => createOperatorSequences({ client, table: TABLES.sequences, isLocal: false }),
    queue: async (name) => queues[name],
    history: async () => undefined,
    historyQueue: async () => undefined,
    parked: mirrorDlqs(objects, clock),
    metrics: async () => ({
      async read(queries, source, period) {
        asked.push({ source, period });
        return queries.map(({ name }) => points.get(name) ?? []);
      },
      readQueue: async (queries, queue) => queries.map(({ name }) => series.get(`${queue} ${name}`) ?? []),
      readSeries: async (queries, source) => queries.map(({ name }) => series.get(`${source} ${name}`) ?? []),
    }),
    inspection: async () => inspection,
    userTables: async () => createUserTables(stage.client, 'eu-central-1', false),
    alarms: async () => undefined,
    targets: async () => undefined,
    release: async () => (await inspection.workEnvironment())?.['ONCEHOOK_RELEASE'],
    worker: async () =>
      createOperatorWorker(mapping.lambda, 'https://sqs.example.test/1/events', {
        client,
        table: TABLES.sequences,
        isLocal: false,
      }),
    secrets: async () => secrets,
    apiKeys: async () => apiKeys,
  };
  const operate = (changes: Parameters<typeof anOperator>[0] = {}) => {
    const operator = anOperator({
      openDeployment: async () => deployment,
      clock,
      ...(typed === undefined ? {} : { typed }),
      ...changes,
    });
    return {
      ...operator,
      run: (...args: readonly string[]) => operator.run(...args, '--stack', 'Oncehook-test'),
    };
  };
  return {
    clock,
    stage,
    protocol,
    queues,
    secrets,
    apiKeys,
    storedBodies,
    asked,
    points,
    series,
    inspection,
    mapping,
    deployment,
    operate,
  };
}

/** Wraps the stage's client so that DescribeTable returns a fixed table size. */
function describing(stage: DynamoStage): Pick<DynamoDBClient, 'send'> {
  const send = async (command: never): Promise<unknown> => {
    if ((command as object) instanceof DescribeTableCommand) {
      return { Table: { ItemCount: 20_000, TableSizeBytes: 20_000 * 800 } };
    }
    return stage.client.send(command);
  };
  return { send: send as never };
}

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

/** The inspection results of a healthy deployment. A test overrides the part that it checks. */
const healthyInspection = (): Writable<Inspection> => ({
  replicaRegions: async () => [],
  timeToLive: async () => ({ status: 'ENABLED', attribute: 'expiresAt' }),
  hasPointInTimeRecovery: async () => true,
  mappings: async () => ({ 'events queue': [ENABLED], 'outbox stream': [ENABLED], 'outbox queue': [] }),
  historySpan: async () => undefined,
  workerModifiedAt: async () => undefined,
  unreservedConcurrency: async () => 1000,
  workEnvironment: async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: '90' }),
});

export const ENABLED = { State: 'Enabled', LastProcessingResult: 'OK' };
