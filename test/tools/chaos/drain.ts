import { setTimeout as sleep } from 'node:timers/promises';
import { GetQueueAttributesCommand } from '@aws-sdk/client-sqs';
import { ScanCommand } from '@aws-sdk/lib-dynamodb';
import type { LocalAws } from '../../../packages/local/emulator/local-aws.ts';
import type { Clients } from './clients.ts';

/** The work that is still pending. */
export interface Backlog {
  /** Messages in the events queue and its DLQ, including in-flight and delayed messages. */
  readonly events: number;
  /** Rows in the outbox table. */
  readonly owed: number;
  /** Messages in the outbox queue and its DLQ, including in-flight messages. */
  readonly outbox: number;
  /** Messages in the history queue. */
  readonly history: number;
}

const POLL_MS = 250;

const COUNTS = [
  'ApproximateNumberOfMessages',
  'ApproximateNumberOfMessagesNotVisible',
  'ApproximateNumberOfMessagesDelayed',
] as const;

/** Waits until the queues and the outbox are empty. Returns `false` if that takes longer than `limitMs`. */
export async function drain(
  aws: LocalAws,
  clients: Clients,
  { limitMs, signal, onLook }: { limitMs: number; signal: AbortSignal; onLook?: (backlog: Backlog) => void },
): Promise<boolean> {
  const giveUpAt = Date.now() + limitMs;
  while (!signal.aborted && Date.now() < giveUpAt) {
    const backlog = await readBacklog(aws, clients);
    onLook?.(backlog);
    if (isEmpty(backlog)) {
      // Delayed commits can still arrive and add outbox rows, so wait for them and check again.
      await aws.gateway.settled();
      if (isEmpty(await readBacklog(aws, clients))) return true;
    }
    await sleep(POLL_MS, undefined, { signal }).catch(() => undefined);
  }
  return false;
}

const isEmpty = ({ events, owed, outbox, history }: Backlog): boolean => events + owed + outbox + history === 0;

/** Counts the stages in pipeline order, so that work that moves between two reads is not missed. */
async function readBacklog({ queues, tables }: LocalAws, { dynamodb, sqs }: Clients): Promise<Backlog> {
  const count = async (queue: string | undefined): Promise<number> => {
    const { Attributes: attributes = {} } = await sqs.send(
      new GetQueueAttributesCommand({ QueueUrl: queue, AttributeNames: [...COUNTS] }),
    );
    return COUNTS.reduce((sum, name) => sum + Number(attributes[name] ?? 0), 0);
  };
  const events = (await count(queues['events'])) + (await count(queues['eventsDlq']));
  const { Count: owed = 0 } = await dynamodb.send(
    new ScanCommand({ TableName: tables['outbox'], ConsistentRead: true, Select: 'COUNT' }),
  );
  const history = queues['history'] === undefined ? 0 : await count(queues['history']);
  return { events, owed, history, outbox: (await count(queues['outbox'])) + (await count(queues['outboxDlq'])) };
}
