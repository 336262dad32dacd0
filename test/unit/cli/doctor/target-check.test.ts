import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import type { DeploymentTarget } from '../../../../cli/aws/deployment-target.ts';
import { createTargetInspection } from '../../../../cli/aws/target-inspection.ts';
import type { TargetsOutput } from '../../../../lambda/contract.ts';
import { closeServer, LOOPBACK, listenOnLoopback } from '../../../../packages/local/base/loopback-server.ts';
import { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';

const BUS = 'arn:aws:events:eu-central-1:111122223333:event-bus/orders';
const KEY = 'arn:aws:kms:eu-central-1:111122223333:key/1';
const QUEUE = `http://${LOOPBACK}/111122223333/audit`;

/** Runs `doctor` with one target, against a server that gives `body` in response to every request. */
async function doctor(target: TargetsOutput[string], body: Readonly<Record<string, unknown>>) {
  const requests: unknown[] = [];
  const server = createServer(async (request, response) => {
    requests.push([request.headers['x-amz-target'], await json(request)]);
    response.writeHead('__type' in body ? 400 : 200).end(JSON.stringify(body));
  });
  const endpoint = `http://${LOOPBACK}:${await listenOnLoopback(server, 0)}`;
  onTestFinished(() => closeServer(server));
  const config = { endpoint, region: 'eu-central-1', credentials: { accessKeyId: 'test', secretAccessKey: 'test' } };
  const session = { region: config.region, profile: undefined, clientConfig: () => config };
  const account: DeploymentTarget = { kind: 'stack', stack: 'Test', region: config.region, session };
  const { deployment, operate } = await anOperatorOfADeployment();
  const targets = async () => createTargetInspection(account, { orders: target });
  const operator = operate({ openDeployment: async () => ({ ...deployment, accountId: '111122223333', targets }) });

  const code = await operator.run('doctor', '--no-probes');

  return { code, requests, line: operator.printed.find((line) => line.includes('target orders')) };
}

it('reports that a bus exists, and sends it no event', async () => {
  expect(await doctor({ bus: BUS }, { Name: 'orders' })).toEqual({
    code: 0,
    requests: [['AWSEvents.DescribeEventBus', { Name: BUS }]],
    line: `ok    target orders: the bus ${BUS} exists; nothing was sent to it`,
  });
});

it.each([
  [{ bus: BUS }, 'ResourceNotFoundException'],
  [{ queue: QUEUE }, 'com.amazonaws.sqs#QueueDoesNotExist'],
])('fails if %j is missing', async (target, __type) => {
  expect(await doctor(target, { __type })).toMatchObject({
    code: 1,
    line: expect.stringMatching(/^fail .* not found/),
  });
});

it.each([
  ['event-busv2/orders/EXAMPLE1234567890abcdef', 'Classic'],
  ['event-bus/aws.partner/stripe.com/ed_1', 'partner'],
])('fails for the bus %s, which accepts no event even if it exists', async (resource, word) => {
  expect(await doctor({ bus: BUS.replace('event-bus/orders', resource) }, { Name: 'orders' })).toEqual({
    code: 1,
    requests: [],
    line: expect.stringMatching(new RegExp(`^fail +target orders: the bus \\S+ is .*${word}`)),
  });
});

it.each([{ bus: BUS }, { queue: QUEUE }])('names the policy if it may not describe %j, and passes', async (target) => {
  expect(await doctor(target, { __type: 'AccessDeniedException' })).toMatchObject({
    code: 0,
    line: expect.stringMatching(/^warn +target orders: not checked\. Access denied: .* TargetsPolicyArn\.$/),
  });
});

it('points out the policy of a bus in another account that it may not describe', async () => {
  const { line } = await doctor(
    { bus: BUS.replace('111122223333', '999988887777') },
    { __type: 'AccessDeniedException' },
  );

  expect(line).toMatch(/^warn .* another account, .* its own policy allows events:DescribeEventBus/);
});

it.each([
  ['warn', { queue: QUEUE }, KEY],
  ['ok', { queue: QUEUE, hasKey: true }, KEY],
  ['ok', { queue: QUEUE }, 'alias/aws/sqs'],
  ['ok', { queue: QUEUE }, undefined],
] as const)('gives %s for %j with the key %s', async (verdict, target, KmsMasterKeyId) => {
  const { line } = await doctor(target, { Attributes: { KmsMasterKeyId } });

  expect(line).toMatch(verdict === 'ok' ? /^ok .* exists/ : /^warn .*key\/1, .* keyArn/);
});
