/** The settings of a test receiver. Numbers are the construct's defaults. */
import type { Environment } from '../../../lambda/environment.ts';
import type { TestReceiverOptions } from './api.ts';
import { keyAttributes } from './tables.ts';

export const RECEIVE_TIMEOUT_MS = 10_000;
export const WORK_TIMEOUT_MS = 120_000;
export const VISIBILITY_MS = 6 * WORK_TIMEOUT_MS;

export const QUEUES = {
  events: { name: 'events', dlq: 'events-dlq', maxReceives: 100 },
  outbox: { name: 'outbox', dlq: 'outbox-dlq', maxReceives: 5 },
};

/** The outbox queue's limit for a SQL consumer, which waits out database outages. */
export const MAX_SQL_RECEIVES = 500;

export const buildConfig = ({
  tables = {},
  maxAttempts = 5,
  dedupWindowDays = 'forever',
}: TestReceiverOptions): Environment<'receive' | 'work' | 'dispatch' | 'consume'> => ({
  maxAttempts,
  dedupWindowDays,
  // Outside Lambda, `tables.orders` evaluates to 'orders'.
  tables: Object.fromEntries(Object.keys(tables).map((key) => [key, key])),
  keyAttributes: Object.fromEntries(
    Object.entries(tables).map(([key, table]) => [key, keyAttributes(table).map(({ name }) => name)]),
  ),
  secrets: {},
  metricNamespace: 'Oncehook/test',
  inboxTable: 'oncehook.inbox',
  outboxTable: 'oncehook.outbox',
  sequencesTable: 'oncehook.sequences',
  signingSecretId: 'signing',
  bodiesBucket: 'bodies',
  eventsQueueUrl: QUEUES.events.name,
  eventsDlqUrl: QUEUES.events.dlq,
  outboxQueueUrl: QUEUES.outbox.name,
  outboxDlqUrl: QUEUES.outbox.dlq,
  outboxFifo: false,
  maxBodyBytes: 4 * 1024 * 1024,
  joinMs: 1500,
  retryAfterSeconds: 60,
});
