import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeSource } from '../../../lambda/authoring/source-snapshot.ts';
import { sources } from '../../support/three-sources.ts';
import { SECRETS } from './receiver-server.ts';

/** Creates a temporary folder with a state file like the one that a running emulator writes. */
export function createStateFile(state: {
  readonly apiUrl?: string;
  readonly secretsManagerUrl?: string;
  readonly signingSecretId?: string;
}) {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
  const file = join(folder, 'local.json');
  const {
    apiUrl = 'http://127.0.0.1:1',
    secretsManagerUrl = 'http://127.0.0.1:1',
    signingSecretId = 'signing',
  } = state;
  const content = {
    v: 1,
    sourceSnapshots: [...sources.values()].map(encodeSource),
    apiUrl,
    webhooksUrl: `${apiUrl}/webhooks`,
    region: 'us-east-1',
    credentials: { accessKeyId: 'LOCAL1', secretAccessKey: 'local' },
    endpoints: { dynamodb: 'http://127.0.0.1:1', secretsmanager: secretsManagerUrl },
    tables: { inbox: 'inbox', outbox: 'outbox', sequences: 'sequences' },
    queues: { events: 'events', eventsDlq: 'events-dlq', outbox: 'outbox', outboxDlq: 'outbox-dlq' },
    buckets: { parked: 'parked' },
    signingSecretId,
    metricNamespace: 'Oncehook/Shop',
    secrets: Object.fromEntries(Object.entries(SECRETS).map(([source, secret]) => [source, [secret]])),
  };
  writeFileSync(file, JSON.stringify(content));
  return { folder, file, content, remove: () => rmSync(folder, { recursive: true, force: true }) };
}

export type StateFile = ReturnType<typeof createStateFile>;
