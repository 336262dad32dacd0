import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { writeJson } from '../../../packages/local/gateway/protocols/json-response.ts';
import { DynamoDbError } from '../../../packages/local/services/dynamodb/embedded/errors.ts';
import { readJson } from '../../../packages/local/services/dynamodb/embedded/read-json.ts';
import { createStore } from '../../../packages/local/services/dynamodb/embedded/store.ts';
import { HISTORY_TABLE } from '../../support/history-table.ts';
import { selfSigned } from '../../support/self-signed.ts';
import { tables } from './tables.ts';

/** A request to DynamoDB as it was sent. */
export interface Sent {
  readonly action: string;
  readonly input: Record<string, unknown>;
}

/** A message to SQS as it was sent. */
interface Message {
  readonly MessageBody: string;
  readonly MessageAttributes?: Readonly<Record<string, { readonly StringValue: string }>>;
}

/** A message as Lambda passes it to a function. */
export interface QueueRecord {
  readonly messageId: string;
  readonly body: string;
  readonly messageAttributes: Readonly<Record<string, { readonly stringValue: string }>>;
}

/**
 * A stub of the AWS services that the benchmarked functions call. It uses TLS, as AWS does, and runs in the benchmark's
 * own process, so that its CPU time is not charged to any function.
 */
export interface AwsStub {
  readonly url: string;
  /** The certificate that clients must trust. */
  readonly certificate: string;
  /** Returns the DynamoDB requests received since the last call. */
  takeSent(): readonly Sent[];
  /** Returns the SQS messages received since the last call. */
  takeMessages(): readonly QueueRecord[];
  /** Returns when each POST to `/api` arrived since the last call, by `performance.now()`. */
  takeCalls(): readonly number[];
  /** Sets the time that each later request waits before it is handled. */
  delay(ms: number): void;
  close(): void;
}

/** @param secret The value that Secrets Manager returns. */
export async function startAwsStub(secret: string): Promise<AwsStub> {
  const store = createStore();
  for (const table of [...tables, HISTORY_TABLE]) store.run('CreateTable', table);
  let delayMs = 0;
  let sent: Sent[] = [];
  let messages: QueueRecord[] = [];
  const calls: number[] = [];
  const objects = new Map<string, Uint8Array>();

  function take({ MessageBody: body, MessageAttributes = {} }: Message) {
    const messageId = `message-${messages.length + 1}`;
    const attributes = Object.entries(MessageAttributes).map(([name, { StringValue }]) => [
      name,
      { stringValue: StringValue },
    ]);
    messages.push({ messageId, body, messageAttributes: Object.fromEntries(attributes) });
    return { MessageId: messageId, MD5OfMessageBody: createHash('md5').update(body).digest('hex') };
  }

  function handle({ method, url = '', headers }: IncomingMessage, body: Buffer): object {
    const [service = '', action = ''] = String(headers['x-amz-target']).split('.');
    if (service.startsWith('DynamoDB')) {
      const input = readJson(body.toString()) as Sent['input'];
      sent.push({ action, input });
      return store.run(action, input);
    }
    if (service === 'secretsmanager') return { SecretString: secret };
    if (service === 'AmazonSQS') {
      const { Entries: entries, ...message } = JSON.parse(body.toString());
      if (entries === undefined) return take(message);
      return {
        Successful: entries.map((entry: Message & { Id: string }) => ({ Id: entry.Id, ...take(entry) })),
      };
    }
    const [path = ''] = url.split('?');
    if (method !== 'PUT') return objects.get(path) ?? body;
    objects.set(path, body);
    return new Uint8Array();
  }

  const from = new Date(Date.now() - 86_400_000);
  const { certificate, privateKey } = await selfSigned('127.0.0.1', from, new Date(Date.now() + 86_400_000));
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  const server = createServer({ cert: certificate, key }, async (request, response) => {
    const body = await buffer(request);
    if (request.url === '/api') calls.push(performance.now());
    if (delayMs > 0) await setTimeout(delayMs);
    try {
      const output = handle(request, body);
      response.end(output instanceof Uint8Array ? output : writeJson(output));
    } catch (error) {
      if (!(error instanceof DynamoDbError)) throw error;
      const { name: __type, message, ...fields } = error;
      response.writeHead(400).end(writeJson({ __type, message, ...fields }));
    }
  });
  server.keepAliveTimeout = 600_000;
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));

  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    certificate,
    takeSent() {
      const taken = sent;
      sent = [];
      return taken;
    },
    takeMessages() {
      const taken = messages;
      messages = [];
      return taken;
    },
    takeCalls: () => calls.splice(0),
    delay(ms) {
      delayMs = ms;
    },
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}
