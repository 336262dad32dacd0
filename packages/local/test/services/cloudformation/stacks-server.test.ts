import { CloudFormationClient, DescribeStacksCommand, ListStacksCommand } from '@aws-sdk/client-cloudformation';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ServiceServer } from '../../../gateway/protocols/service-server.ts';
import { startStacksServer } from '../../../services/cloudformation/stacks-server.ts';
import { type DeployedStack, readDeployedStack } from '../../../stack/deployed-stack.ts';
import { A_LOCATION, aTemplate } from '../../fixtures/a-template.ts';
import { clientOptions } from '../../fixtures/client-options.ts';

const OPERATOR_LOCATION = { ...A_LOCATION, sqsUrl: 'http://127.0.0.1:1', apiUrl: 'http://127.0.0.1:2' };
const STACK_ID =
  'arn:aws:cloudformation:us-east-1:000000000000:stack/Oncehook-dev/00000000-0000-4000-8000-5b91acc59b89';

const TEMPLATE = aTemplate(
  { Events: { Type: 'AWS::SQS::Queue' } },
  {
    ApiUrl: { Value: { 'Fn::GetAtt': ['Api', 'ApiEndpoint'] } },
    EventsQueueUrl: { Value: { Ref: 'Events' } },
    InboxTableName: { Value: { Ref: 'Inbox' } },
    Odd: { Value: '<a> & "b"' },
    DashboardUrl: { Value: { 'Fn::GetAtt': ['Inbox', 'OnlyInAws'] } },
  },
);

let stack: DeployedStack;
let server: ServiceServer;
let client: CloudFormationClient;

const clientWith = (accessKeyId: string) => new CloudFormationClient(clientOptions(server.url, accessKeyId));

beforeEach(async () => {
  stack = readDeployedStack(TEMPLATE, OPERATOR_LOCATION, 1000, undefined);
  server = await startStacksServer({ accessKeyId: 'LOCAL1', stack: () => stack, outputs: () => stack.outputs() });
  client = clientWith('LOCAL1');
});
afterEach(async () => {
  client.destroy();
  await server.close();
});

describe('the emulated CloudFormation API', () => {
  it('replaces a custom domain in the stack outputs with the local API URL', async () => {
    const template = aTemplate(
      { Domain: { Type: 'AWS::ApiGatewayV2::DomainName', Properties: { DomainName: 'hooks.example.com' } } },
      {
        ApiUrl: { Value: 'https://hooks.example.com' },
        WebhookUrlShop: { Value: 'https://hooks.example.com/webhooks/shop' },
        Elsewhere: { Value: 'https://hooks.example.community/x' },
      },
    );
    stack = readDeployedStack(template, OPERATOR_LOCATION, 1000, undefined);

    const { Stacks: [described] = [] } = await client.send(new DescribeStacksCommand({ StackName: 'Oncehook-dev' }));

    expect(described?.Outputs?.map(({ OutputValue: value }) => value)).toEqual([
      'http://127.0.0.1:2',
      'http://127.0.0.1:2/webhooks/shop',
      'https://hooks.example.community/x',
    ]);
  });

  it('returns outputs with local URLs and omits those that cannot be resolved', async () => {
    const { Stacks: stacks = [] } = await client.send(new DescribeStacksCommand({ StackName: 'Oncehook-dev' }));

    expect(stacks).toHaveLength(1);
    expect(stacks[0]).toMatchObject({
      StackName: 'Oncehook-dev',
      StackId: STACK_ID,
      StackStatus: 'CREATE_COMPLETE',
      CreationTime: new Date(1000),
      Outputs: [
        { OutputKey: 'ApiUrl', OutputValue: 'http://127.0.0.1:2' },
        { OutputKey: 'EventsQueueUrl', OutputValue: 'http://127.0.0.1:1/000000000000/Oncehook-dev-Events' },
        { OutputKey: 'InboxTableName', OutputValue: 'Oncehook-dev-Inbox' },
        { OutputKey: 'Odd', OutputValue: '<a> & "b"' },
      ],
    });
  });

  it('describes the stack when given its ID or no name', async () => {
    const byId = await client.send(new DescribeStacksCommand({ StackName: STACK_ID }));
    const all = await client.send(new DescribeStacksCommand({}));

    expect(byId.Stacks?.map(({ StackName }) => StackName)).toEqual(['Oncehook-dev']);
    expect(all.Stacks?.map(({ StackName }) => StackName)).toEqual(['Oncehook-dev']);
  });

  it('returns a ValidationError for an unknown stack name', async () => {
    const asked = client.send(new DescribeStacksCommand({ StackName: 'Oncehook-prod' }));

    await expect(asked).rejects.toMatchObject({
      name: 'ValidationError',
      message: 'Stack with id Oncehook-prod does not exist',
    });
  });

  it('reports UPDATE_COMPLETE after a second deploy and keeps the creation time', async () => {
    stack = readDeployedStack(TEMPLATE, OPERATOR_LOCATION, 5000, stack);

    const { StackSummaries: listed } = await client.send(new ListStacksCommand({}));
    const created = await client.send(new ListStacksCommand({ StackStatusFilter: ['CREATE_COMPLETE'] }));

    expect(listed?.[0]).toMatchObject({
      StackStatus: 'UPDATE_COMPLETE',
      CreationTime: new Date(1000),
      LastUpdatedTime: new Date(5000),
    });
    expect(created.StackSummaries ?? []).toEqual([]);
  });

  it('rejects an unknown access key', async () => {
    const stranger = clientWith('LOCAL2');

    await expect(stranger.send(new DescribeStacksCommand({}))).rejects.toMatchObject({ name: 'InvalidClientTokenId' });
    stranger.destroy();
  });
});
