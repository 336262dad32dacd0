import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TARGETS_VARIABLE } from '../../../../lambda/environment.ts';
import type { Host } from '../../../../lambda/extensions/self-test/host.ts';
import { checkPermissions } from '../../../../lambda/extensions/self-test/permissions.ts';
import { closeServer, LOOPBACK, listenOnLoopback } from '../../../../packages/local/base/loopback-server.ts';

it('the self-test reports each target that the function cannot use, and sends no message', async () => {
  const entries: unknown[] = [];
  const sqs = createServer(async (request, response) => {
    const { QueueUrl, Entries } = Object(await json(request));
    entries.push(Entries);
    const denied = { __type: 'AccessDenied', message: 'not authorized to perform: sqs:SendMessage' };
    response.writeHead(400).end(JSON.stringify(QueueUrl.endsWith('audit') ? { __type: 'EmptyBatchRequest' } : denied));
  });
  const url = `http://${LOOPBACK}:${await listenOnLoopback(sqs, 0)}`;
  onTestFinished(() => closeServer(sqs));
  onTestFinished(() => void vi.unstubAllEnvs());
  const targets = {
    audit: { queue: `${url}/1/audit` },
    ledger: { queue: `${url}/1/ledger` },
    orders: { bus: 'arn:orders' },
    deleted: { bus: 'arn:deleted' },
  };
  vi.stubEnv(TARGETS_VARIABLE, JSON.stringify(targets));
  vi.stubEnv('AWS_ENDPOINT_URL_SQS', url);
  vi.stubEnv('AWS_PROFILE', undefined);
  vi.stubEnv('AWS_REGION', 'us-east-1');
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'test');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
  const checkBus = async (name: string) => (name === 'deleted' ? 'it does not exist' : undefined);

  const result = await checkPermissions({ name: 'receive', parts: { targets: { checkBus } } } as Host, {});

  expect(result).toEqual({
    probes: 4,
    inconclusive: [{ action: 'sqs:SendMessage', resource: 'audit' }],
    problems: ['sqs:SendMessage on ledger failed: the role lacks sqs:SendMessage', 'target deleted: it does not exist'],
  });
  expect(entries).toEqual([[], []]);
});
