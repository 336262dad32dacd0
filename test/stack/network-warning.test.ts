import { Template } from 'aws-cdk-lib/assertions';
import { InterfaceVpcEndpointAwsService, Subnet, SubnetType, Vpc } from 'aws-cdk-lib/aws-ec2';
import { EventBus } from 'aws-cdk-lib/aws-events';
import { describe, expect, it } from 'vitest';
import { receiver, theirStack, warningsOf } from './user-app.ts';

describe('a VPC with only isolated subnets', () => {
  const warningsWith = (...services: readonly string[]) => {
    const stack = theirStack();
    const vpc = new Vpc(stack, 'Vpc', {
      subnetConfiguration: [{ name: 'In', subnetType: SubnetType.PRIVATE_ISOLATED }],
    });
    receiver(stack, 'Webhooks', { vpc });
    for (const name of services) vpc.addInterfaceEndpoint(name, { service: new InterfaceVpcEndpointAwsService(name) });
    Template.fromStack(stack);
    return warningsOf(stack);
  };

  it('gets a warning that lists the services without an endpoint', () => {
    expect(warningsWith()).toEqual([
      expect.stringMatching(/no NAT gateway, .* for DynamoDB, S3, SQS, Secrets Manager: /),
    ]);
    expect(warningsWith('dynamodb', 's3', 'secretsmanager')).toEqual([expect.stringMatching(/ for SQS: /)]);
  });

  it('gets no warning if every service has an endpoint, even one added after the receiver', () => {
    expect(warningsWith('dynamodb', 's3', 'secretsmanager', 'sqs')).toEqual([]);
  });
});

it('isolated subnets also need an endpoint for EventBridge if a bus is a target', () => {
  const stack = theirStack();
  const vpc = new Vpc(stack, 'Vpc', { subnetConfiguration: [{ name: 'In', subnetType: SubnetType.PRIVATE_ISOLATED }] });
  const declarations = { sources: [], consumer: true, consumerPublishesTo: ['orders'] };
  receiver(stack, 'Webhooks', { vpc, declarations, targets: { orders: new EventBus(stack, 'Orders') } });
  Template.fromStack(stack);

  expect(warningsOf(stack)).toEqual([expect.stringContaining('Secrets Manager, EventBridge: ')]);
});

it('imported subnets get no warning, because their routes are unknown', () => {
  const stack = theirStack();
  const theirs = { subnetId: 'subnet-1', availabilityZone: 'eu-central-1a', routeTableId: 'rtb-1' };
  const subnets = [Subnet.fromSubnetAttributes(stack, 'In', theirs)];
  receiver(stack, 'Webhooks', { vpc: new Vpc(stack, 'Vpc'), vpcSubnets: { subnets } });
  Template.fromStack(stack);

  expect(warningsOf(stack)).toEqual([]);
});
