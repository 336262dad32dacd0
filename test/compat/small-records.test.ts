/** Opens the formats that are too small for a fixture. Each value is as release 0.23.1 stores it, unless its test names another, so never edit one. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LambdaClient } from '@aws-sdk/client-lambda';
import { expect, it } from 'vitest';
import { createOperatorWorker } from '../../cli/aws/operator-worker.ts';
import { createDocumentCache } from '../../lambda/adapters/provider-keys/document-cache.ts';
import { defineSources, type Handler, hmac } from '../../lambda/oncehook.ts';
import { countDuplicates } from '../../packages/local/emulator/console/duplicate-counts.ts';
import { TABLES } from '../support/config.ts';
import { createMemoryStage } from '../support/dynamodb-stage.ts';
import { SHOP } from '../support/flows/a-receiver.ts';
import { createMemoryBodies } from '../support/memory-bodies.ts';
import { createReceiver, EVENTS } from '../support/receiver.ts';

it('gives a handler the decoded payload and the raw body of an envelope of version 2', async () => {
  const received: unknown[] = [];
  const paid: Handler = async ({ body, rawBody }) => void received.push([body, Buffer.from(rawBody).toString()]);
  const { queues, workAll } = await createReceiver(defineSources({ shop: { provider: hmac(SHOP), on: { paid } } }), {});
  queues.put(
    EVENTS,
    '{"v":2,"decodedOffset":6,"source":"shop","eventId":"e1","idRule":3,"type":"paid","receivedAtMs":1796083200000,"headers":{},"body":"c2VhbGVkeyJhbW91bnQiOjV9"}',
  );

  await workAll();

  expect(received).toEqual([[{ amount: 5 }, 'sealed']]);
});

it("reads the cache of providers' keys", async () => {
  const { bodies, stored } = createMemoryBodies();
  const cache = '{"v":1,"documents":[{"name":"paypal CERT-1","text":"a certificate","readAt":1796083200000}]}';
  stored.set('documents.json', Buffer.from(cache));

  expect(await createDocumentCache('bodies', bodies).load()).toEqual([
    { name: 'paypal CERT-1', text: 'a certificate', readAt: 1796083200000 },
  ]);
});

it('reads the note of a pause', async () => {
  const { client, put } = await createMemoryStage();
  const note = { by: 'ada', reason: 'migration', at: '2026-12-01T00:00:00.000Z' };
  await put('sequences', { resource: 'pause:#worker', note });

  const worker = createOperatorWorker(new LambdaClient(), EVENTS, { client, table: TABLES.sequences, isLocal: false });

  expect(await worker.readNote()).toEqual(note);
});

it("counts the duplicates in the emulator's file of 0.26.0, but not the first delivery of an ignored event", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'oncehook-duplicates-'));
  writeFileSync(
    join(folder.path, 'duplicates.jsonl'),
    '{"v":1}\n{"key":"shop#e1"}\n{"key":"shop#e2","isIgnored":true}\n{"key":"shop#e2","isIgnored":true}\n{"key":"shop#e2","isIgnored":true}\n{"key":"shop#e3","isIgnored":true}\n',
  );

  const count = countDuplicates({ subscribe: () => () => {} }, folder.path);

  expect(['e1', 'e2', 'e3'].map((id) => count('shop', id))).toEqual([1, 2, 0]);
});
