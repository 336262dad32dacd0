import { join } from 'node:path';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { PutSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { DynamoDBDocumentClient, ScanCommand } from '@aws-sdk/lib-dynamodb';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DocumentRequest } from '../../lambda/core/document.ts';
import { epochMs } from '../../lambda/core/time.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { CODE_SENDERS, type CodeSender, snsMessage } from '../support/code-senders.ts';
import { signedPayload, signedPayloads } from '../support/providers/golden.ts';
import { startTestAws } from '../support/start-test-aws.ts';
import { META_VERIFY_TOKEN, sources } from './payload-sources.ts';
import { type ProviderHosts, startProviderHosts } from './provider-hosts.ts';

/** The source and documented response for each handshake payload. */
const HANDSHAKES: Readonly<Record<string, readonly [source: string, status: number, type: string, body: string]>> = {
  'slack-url-verification.json': [
    'slack',
    200,
    'text/plain; charset=utf-8',
    '3eZbrw1aBm2rZgRNFdxV2595E9CY3gmdALWMmHkvTESTxyz',
  ],
  'zoom-url-validation.json': [
    'zoom',
    200,
    'application/json',
    '{"plainToken":"testPlainToken123","encryptedToken":"e3047d95212aa8c52a24b4d3dab5dfaf24d5f7e12b596d6dda9d21f405a410bf"}',
  ],
  'discord-interaction-ping.json': ['discord', 200, 'application/json', '{"type":1}'],
  'github-ping.json': [
    'github',
    200,
    'application/json',
    '{"outcome":"ignored","eventId":"72d3162e-cc78-11e3-81ab-4c9367dc0003"}',
  ],
};

/** The recorded payloads that contain events. */
const PAYLOADS = signedPayloads.filter(({ file }) => HANDSHAKES[file] === undefined);

/**
 * Providers whose deliveries the test generates, because none is recorded or verification needs a key from the
 * provider.
 */
const MADE = (['paypal', 'plaid', 'aws-sns', 'microsoft-graph', 'sslcommerz', 'postmark'] as const).map(
  (source): readonly [string, CodeSender] => [source, CODE_SENDERS[source]],
);
const NAMED = MADE.filter(([source]) => source !== 'plaid');
const ASKED = MADE.filter(([, { publish }]) => publish !== undefined);
const HOSTS = ['api.paypal.com', 'production.plaid.com', 'sns.eu-central-1.amazonaws.com'];

let aws: LocalAws;
let hosts: ProviderHosts;
let tables: DynamoDBDocumentClient;

beforeAll(async () => {
  hosts = await startProviderHosts(HOSTS, publish);
  aws = await startTestAws({
    entry: join(import.meta.dirname, 'payload-sources.ts'),
    plugins: [hosts.plugin],
    // A duplicate of a running event is delayed by up to the work timeout, so keep the timeout short.
    context: { workTimeoutSeconds: '10' },
  });
  const access = { region: aws.region, credentials: { ...aws.credentials } };
  tables = DynamoDBDocumentClient.from(new DynamoDBClient({ ...access, endpoint: aws.endpoints.dynamodb }));
  const secretsManager = new SecretsManagerClient({ ...access, endpoint: aws.endpoints.secretsmanager });
  await secretsManager.send(
    new PutSecretValueCommand({ SecretId: aws.signingSecretId, SecretString: JSON.stringify(secretsOfSources()) }),
  );
  secretsManager.destroy();
});
afterAll(async () => {
  tables?.destroy();
  await aws?.stop();
  await hosts?.close();
});

function publish(request: DocumentRequest) {
  // The receiver calls this URL to confirm an SNS subscription.
  if (request.url.includes('Action=ConfirmSubscription')) return { kind: 'found', text: '<ok/>' } as const;
  const responses = ASKED.map(([, sender]) => sender.publish?.(request));
  return responses.find((response) => response?.kind === 'found') ?? ({ kind: 'absent' } as const);
}

function secretsOfSources(): Readonly<Record<string, readonly string[]>> {
  const secrets: Record<string, readonly string[]> = {};
  for (const { provider, secret } of signedPayloads) secrets[provider] = [secret];
  for (const [source, { secret }] of MADE) secrets[source] = [secret];
  return {
    ...secrets,
    dropbox: ['dropbox-secret-of-the-tests'],
    'stripe-twins': secrets['stripe'] ?? [],
  };
}

interface Delivery {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
}

async function deliver(source: string, { headers, body }: Delivery, query = '') {
  const response = await fetch(`${aws.apiUrl}/webhooks/${source}${query}`, {
    method: 'POST',
    headers: { ...headers },
    body: typeof body === 'string' ? body : Buffer.from(body),
  });
  return {
    status: response.status,
    type: response.headers.get('content-type'),
    outcome: response.headers.get('x-oncehook-outcome'),
    body: await response.text(),
  };
}

/** The logged outcomes of an event's deliveries in order, excluding the intermediate outcome `queued`. */
const outcomesOf = (source: string, id: string): readonly unknown[] =>
  aws.logs.entries
    .flatMap(({ fields = {} }) => (fields['source'] === source && fields['eventId'] === id ? [fields['outcome']] : []))
    // A warning about the event has no outcome.
    .filter((outcome) => outcome !== undefined && outcome !== 'queued');

const becomes = (source: string, ids: readonly string[], outcomes: readonly string[]) =>
  expect.poll(() => ids.map((id) => outcomesOf(source, id)), { interval: 10 }).toEqual(ids.map(() => outcomes));

async function rowsOf(table: string, key: string, source: string) {
  const rows: Record<string, unknown>[] = [];
  let from: Record<string, unknown> | undefined;
  do {
    const page = await tables.send(
      new ScanCommand({ TableName: aws.tables[table], ConsistentRead: true, ExclusiveStartKey: from }),
    );
    rows.push(...(page.Items ?? []));
    from = page.LastEvaluatedKey;
  } while (from !== undefined);
  return rows.filter((row) => String(row[key]).startsWith(`${source}#`));
}

/** Returns each event's inbox status and the number of times it was applied. */
async function traces(source: string, ids: readonly string[]) {
  const inbox = await rowsOf('inbox', 'id', source);
  const accounts = await rowsOf('accounts', 'accountId', source);
  return ids.map((id) => ({
    status: inbox.find((row) => row['eventId'] === id)?.['status'],
    entries: accounts.find((row) => row['accountId'] === `${source}#${id}`)?.['entries'],
  }));
}

async function isAppliedOnce(source: string, delivery: Delivery, ids: readonly string[]) {
  const success = sources.get(source)?.provider.successStatus;
  const isQueued = sources.get(source)?.process === 'queued';

  const first = await deliver(source, delivery);
  await becomes(source, ids, ['processed']);
  const second = await deliver(source, delivery);
  await becomes(source, ids, ['processed', 'duplicate']);

  expect([first.status, first.outcome]).toEqual([success, isQueued ? 'queued' : 'processed']);
  expect([second.status, second.outcome]).toEqual([success, isQueued ? 'queued' : 'duplicate']);
  expect(await traces(source, ids)).toEqual(ids.map(() => ({ status: 'processed', entries: 1 })));
}

describe('a recorded payload with its original signature', () => {
  it.each(PAYLOADS.map((payload) => [payload.file, payload] as const))(
    '%s is applied once when delivered twice',
    async (_file, { provider, events = [], ...delivery }) => {
      await isAppliedOnce(
        provider,
        delivery,
        events.map(({ eventId }) => eventId),
      );
    },
  );

  it("is applied once when two provider events get the same ID from the source's own ID option", async () => {
    const [file, twin] = [
      'stripe-customer-subscription-updated.json',
      'stripe-customer-subscription-updated-second-event.json',
    ];

    const responses = [
      await deliver('stripe-twins', signedPayload(file)),
      await deliver('stripe-twins', signedPayload(twin)),
    ];

    expect(responses.map(({ status, outcome }) => [status, outcome])).toEqual([
      [200, 'processed'],
      [200, 'duplicate'],
    ]);
    expect(await rowsOf('accounts', 'accountId', 'stripe-twins')).toMatchObject([{ entries: 1 }]);
  });

  it.each(Object.entries(HANDSHAKES))('%s gets its documented response', async (file, [source, status, type, body]) => {
    const before = await rowsOf('inbox', 'id', source);

    const response = await deliver(source, signedPayload(file));

    expect(response).toMatchObject({ status, type, body });
    expect(await rowsOf('inbox', 'id', source)).toEqual(before);
  });
});

describe('an unsigned handshake', () => {
  it.each([
    ['dropbox', 'GET', '?challenge=abc123'],
    [
      'meta',
      'GET',
      `?hub.mode=subscribe&hub.challenge=abc123&hub.verify_token=${encodeURIComponent(META_VERIFY_TOKEN)}`,
    ],
    ['microsoft-graph', 'POST', '?validationToken=abc123'],
  ])('from %s gets its challenge back as plain text and writes no row', async (source, method, query) => {
    const before = await rowsOf('inbox', 'id', source);

    const response = await fetch(`${aws.apiUrl}/webhooks/${source}${query}`, { method });

    expect([response.status, response.headers.get('content-type'), await response.text()]).toEqual([
      200,
      'text/plain; charset=utf-8',
      'abc123',
    ]);
    expect(await rowsOf('inbox', 'id', source)).toEqual(before);
  });
});

describe('a generated delivery', () => {
  const make = (sender: CodeSender, id: string): Delivery => sender.send(id, sender.secret, epochMs(Date.now()));

  it.each(ASKED)(
    "from %s gets 503 and writes nothing while the provider's key host is down",
    async (source, sender) => {
      hosts.isUp = false;
      const response = await deliver(source, make(sender, 'early'));
      hosts.isUp = true;

      expect([response.status, response.outcome]).toEqual([503, 'key-unavailable']);
      expect(await rowsOf('inbox', 'id', source)).toEqual([]);
    },
  );

  it.each(NAMED)('from %s is applied once when delivered twice', async (source, sender) => {
    await isAppliedOnce(source, make(sender, 'e1'), [sender.eventId('e1', epochMs(0))]);
  });

  it.each(NAMED.filter(([, { publish }]) => publish !== undefined))(
    "from %s is verified by a new instance with the stored key while the provider's key host is down",
    async (source, sender) => {
      await aws.killInstances('receive');
      hosts.isUp = false;
      const response = await deliver(source, make(sender, 'e2'));
      hosts.isUp = true;

      expect(response.status).toBe(200);
      expect(aws.gateway.iam.denied).not.toContainEqual(expect.objectContaining({ action: 's3:GetObject' }));
    },
  );

  it('from Plaid, which sends no event ID, is processed as a new event each time', async () => {
    const delivery = make(CODE_SENDERS.plaid, 'e1');

    const responses = [await deliver('plaid', delivery), await deliver('plaid', delivery)];

    expect(responses.map(({ status }) => status)).toEqual([200, 200]);
    await expect
      .poll(async () => (await rowsOf('inbox', 'id', 'plaid')).map((row) => row['status']))
      .toEqual(['processed', 'processed']);
  });

  it('of an SNS SubscriptionConfirmation confirms the subscription and writes no row', async () => {
    const before = await rowsOf('inbox', 'id', 'aws-sns');
    const message = snsMessage({
      Type: 'SubscriptionConfirmation',
      Token: 'token-of-sns',
      SubscribeURL: 'https://sns.eu-central-1.amazonaws.com/?Action=ConfirmSubscription',
    });

    const response = await deliver('aws-sns', { headers: {}, body: message });

    expect([response.status, response.body]).toEqual([200, '{"outcome":"handshake"}']);
    expect(hosts.asked.filter((url) => url.includes('Action=ConfirmSubscription'))).toEqual([
      expect.stringContaining('Token=token-of-sns'),
    ]);
    expect(await rowsOf('inbox', 'id', 'aws-sns')).toEqual(before);
  });
});
