/** The table names that all tests use. */
export const TABLES = {
  inbox: 'inbox',
  outbox: 'outbox',
  sequences: 'sequences',
  accounts: 'accounts',
  pairs: 'pairs',
} as const;

/** The function configuration for tests and benchmarks. Each function reads only the fields that it needs. */
export const CONFIG = {
  metricNamespace: 'Oncehook/test',
  inboxTable: TABLES.inbox,
  outboxTable: TABLES.outbox,
  sequencesTable: TABLES.sequences,
  tables: { accounts: TABLES.accounts },
  keyAttributes: { accounts: ['accountId'] },
  secrets: {},
  signingSecretId: 'signing',
  dedupWindowDays: 14,
  maxBodyBytes: 1000,
  joinMs: 0,
  maxAttempts: 5,
  retryAfterSeconds: 30,
  eventsQueueUrl: 'https://sqs.example/events',
  eventsDlqUrl: 'https://sqs.example/events-dlq',
  bodiesBucket: 'bodies',
  parkedBucket: 'parked',
  outboxQueueUrl: 'https://sqs.example/outbox',
  outboxDlqUrl: 'https://sqs.example/outbox-dlq',
  outboxFifo: false,
  sweepAfterSeconds: 120,
  deliveriesQueueUrl: 'https://sqs.example/deliveries',
  webhooksUrl: 'https://api.example.test/webhooks',
  apiKeysId: 'api-keys',
} as const;
