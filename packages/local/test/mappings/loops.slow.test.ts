import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SendMessageCommand, SQSClient } from '@aws-sdk/client-sqs';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LocalAws } from '../../emulator/local-aws.ts';
import { startLocalAws } from '../../emulator/start-local-aws.ts';
import { allow } from '../fixtures/a-role.ts';
import { A_RECEIVER, aTemplate, aTemplateBody } from '../fixtures/a-template.ts';

let folder: string;
let aws: LocalAws;

/** Defines a function that sends each message back to its own queue. */
function boomerang(name: string, properties: object) {
  const { Receive: receive } = aTemplateBody().Resources;
  const queueArn = { 'Fn::GetAtt': [`${name}Queue`, 'Arn'] };
  return {
    [`${name}Queue`]: { Type: 'AWS::SQS::Queue' },
    [`${name}Role`]: {
      Type: 'AWS::IAM::Role',
      Properties: {
        Policies: [{ PolicyName: 'All', PolicyDocument: { Version: '2012-10-17', Statement: [allow('*', '*')] } }],
      },
    },
    [name]: {
      ...receive,
      Properties: {
        ...receive.Properties,
        Role: { 'Fn::GetAtt': [`${name}Role`, 'Arn'] },
        Environment: { Variables: { QUEUE_URL: { Ref: `${name}Queue` } } },
        ...properties,
      },
      Metadata: { 'aws:asset:path': join(folder, name) },
    },
    [`${name}Mapping`]: {
      Type: 'AWS::Lambda::EventSourceMapping',
      Properties: { FunctionName: { Ref: name }, EventSourceArn: queueArn },
    },
  };
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  await build({
    entryPoints: ['Stopped', 'Allowed'].map((name) => ({
      in: join(import.meta.dirname, '../fixtures/boomerang/index.mjs'),
      out: `${name}/index`,
    })),
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
  });
  const template = aTemplate({ ...boomerang('Stopped', {}), ...boomerang('Allowed', { RecursiveLoop: 'Allow' }) });
  const queues = { stopped: { Ref: 'StoppedQueue' }, allowed: { Ref: 'AllowedQueue' } };
  aws = await startLocalAws({
    stateFile: false,
    stack: () => ({
      build: async () => ({ template, receiver: { ...A_RECEIVER, queues, buckets: {} }, leftOut: [] }),
      watch: async () => async () => {},
    }),
  });
}, 120_000);
afterAll(async () => {
  await aws?.stop();
  await rm(folder, { recursive: true, force: true });
});

async function throwInto(queue: string): Promise<void> {
  const { region, credentials, endpoints } = aws;
  const sqs = new SQSClient({ region, credentials: { ...credentials }, endpoint: endpoints.sqs });
  await sqs.send(new SendMessageCommand({ QueueUrl: aws.queues[queue], MessageBody: '1' }));
  sqs.destroy();
}

const roundsOf = (name: string) =>
  aws.logs.entries.filter(({ functionKey, text }) => functionKey === name && text.includes('round ')).length;

it('a function that triggers itself through a queue is stopped after 16 invocations', async () => {
  await throwInto('stopped');

  const { text } = await aws.logs.waitFor(({ functionKey, from }) => functionKey === 'Stopped' && from === 'platform');
  expect(text).toContain('`RecursiveLoop: Allow`');
  expect(roundsOf('Stopped')).toBe(16);
});

it('a function with RecursiveLoop: Allow can trigger itself more than 16 times', async () => {
  await throwInto('allowed');

  await aws.logs.waitFor(({ functionKey, text }) => functionKey === 'Allowed' && text.includes('round 20'));
  expect(roundsOf('Allowed')).toBe(20);
});
