import {
  GetEventSourceMappingCommand,
  GetFunctionConfigurationCommand,
  LambdaClient,
  ListEventSourceMappingsCommand,
} from '@aws-sdk/client-lambda';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ServiceServer } from '../../../gateway/protocols/service-server.ts';
import { startLambdaServer } from '../../../services/lambda/lambda-server.ts';
import { readDeployedStack } from '../../../stack/deployed-stack.ts';
import { A_LOCATION, aTemplate } from '../../fixtures/a-template.ts';
import { clientOptions } from '../../fixtures/client-options.ts';

const mapping = (properties: object = {}) => ({
  Type: 'AWS::Lambda::EventSourceMapping',
  Properties: {
    FunctionName: { Ref: 'Receive' },
    EventSourceArn: { 'Fn::GetAtt': ['Events', 'Arn'] },
    BatchSize: 1,
    ...properties,
  },
});
const STACK = readDeployedStack(
  aTemplate({ Events: { Type: 'AWS::SQS::Queue' }, On: mapping(), Off: mapping({ Enabled: false }) }),
  A_LOCATION,
  1000,
  undefined,
);
const NAME = 'Oncehook-dev-Receive';
const ARN = `arn:aws:lambda:us-east-1:000000000000:function:${NAME}`;
const QUEUE_ARN = 'arn:aws:sqs:us-east-1:000000000000:Oncehook-dev-Events';

let paused: readonly string[];
let server: ServiceServer;
let client: LambdaClient;

const clientWith = (accessKeyId: string) => new LambdaClient(clientOptions(server.url, accessKeyId));

beforeEach(async () => {
  paused = [];
  server = await startLambdaServer({
    invoke: async (_name, payload) => ({ kind: 'returned', payload }),
    accessKeyId: 'LOCAL1',
    stack: () => STACK,
    eventSources: {
      stateOf: (logicalId) => (paused.includes(logicalId) ? 'Disabled' : 'Enabled'),
      setEnabled: () => true,
    },
  });
  client = clientWith('LOCAL1');
});
afterEach(async () => {
  client.destroy();
  await server.close();
});

async function states(input: { FunctionName?: string; EventSourceArn?: string }) {
  const { EventSourceMappings: found = [] } = await client.send(new ListEventSourceMappingsCommand(input));
  return found.map(({ UUID, State }) => [UUID, State]);
}

describe('the emulated Lambda API', () => {
  it.each([{}, { FunctionName: NAME }, { FunctionName: ARN }, { EventSourceArn: QUEUE_ARN }])(
    'lists the mappings that match %j, including disabled ones',
    async (input) => {
      expect(await states(input)).toEqual([
        ['Oncehook-dev-On', 'Enabled'],
        ['Oncehook-dev-Off', 'Disabled'],
      ]);
    },
  );

  it('lists no mappings for an unknown queue', async () => {
    expect(await states({ EventSourceArn: `${QUEUE_ARN}x` })).toEqual([]);
  });

  it('reports a paused mapping as Disabled', async () => {
    paused = ['On'];

    const found = await client.send(new GetEventSourceMappingCommand({ UUID: 'Oncehook-dev-On' }));

    expect(found).toMatchObject({
      State: 'Disabled',
      EventSourceArn: QUEUE_ARN,
      FunctionArn: ARN,
      BatchSize: 1,
      LastModified: new Date(1000),
    });
  });

  it('paginates mappings with MaxItems and Marker', async () => {
    const first = await client.send(new ListEventSourceMappingsCommand({ MaxItems: 1 }));
    const second = await client.send(new ListEventSourceMappingsCommand({ MaxItems: 1, Marker: first.NextMarker }));

    expect(
      [...(first.EventSourceMappings ?? []), ...(second.EventSourceMappings ?? [])].map(({ UUID }) => UUID),
    ).toEqual(['Oncehook-dev-On', 'Oncehook-dev-Off']);
    expect(second.NextMarker).toBeUndefined();
  });

  it.each([NAME, ARN])('returns the template’s configuration for the function %s', async (FunctionName) => {
    const found = await client.send(new GetFunctionConfigurationCommand({ FunctionName }));

    expect(found).toMatchObject({
      FunctionName: NAME,
      FunctionArn: ARN,
      State: 'Active',
      Timeout: 10,
      MemorySize: 512,
      Runtime: 'nodejs26.x',
      Environment: { Variables: { ONCEHOOK_INBOX_TABLE: 'Oncehook-dev-Inbox' } },
      LoggingConfig: { LogGroup: 'Oncehook-dev-ReceiveLogs' },
    });
  });

  it('returns ResourceNotFoundException for an unknown function or mapping', async () => {
    const notFound = { name: 'ResourceNotFoundException' };

    await expect(client.send(new GetFunctionConfigurationCommand({ FunctionName: 'x' }))).rejects.toMatchObject(
      notFound,
    );
    await expect(states({ FunctionName: 'x' })).rejects.toMatchObject(notFound);
    await expect(client.send(new GetEventSourceMappingCommand({ UUID: 'x' }))).rejects.toMatchObject(notFound);
  });

  it('rejects an unknown access key', async () => {
    const stranger = clientWith('LOCAL2');

    await expect(stranger.send(new ListEventSourceMappingsCommand({}))).rejects.toMatchObject({
      name: 'UnrecognizedClientException',
    });
    stranger.destroy();
  });
});
