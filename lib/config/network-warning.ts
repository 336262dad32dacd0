import { Annotations, Aspects, Stack } from 'aws-cdk-lib';
import { CfnVPCEndpoint, type IVpc } from 'aws-cdk-lib/aws-ec2';
import type { Construct } from 'constructs';
import type { Settings } from './settings.ts';

/** What the functions ask, by the last part of its endpoint's name. */
const ASKED = { dynamodb: 'DynamoDB', s3: 'S3', sqs: 'SQS', secretsmanager: 'Secrets Manager' } as const;

/** Warns where the functions would run in subnets that lead nowhere: the deploy goes well, and then nothing works. */
export function warnOfNetwork(scope: Construct, { vpc, vpcSubnets }: Settings['network']): void {
  if (vpc === undefined) return;
  const { subnets, isPendingLookup } = vpc.selectSubnets(vpcSubnets);
  // Of a subnet that is not one of the VPC's, such as one named by its id, nothing is known.
  const closed = [...vpc.isolatedSubnets, ...vpc.publicSubnets];
  if (isPendingLookup || !subnets.every((subnet) => closed.includes(subnet))) return;

  // At synth, because the app may add endpoints after the receiver.
  Aspects.of(scope).add({
    visit(node) {
      const missing = node === scope ? withoutEndpoint(vpc) : [];
      if (missing.length === 0) return;
      Annotations.of(scope).addWarningV2(
        'oncehook:no-way-out',
        `The functions' subnets have no NAT gateway, and the app defines no VPC endpoint for ${missing.join(', ')}: ` +
          'deliveries will time out. Add the endpoints, or use subnets with egress.',
      );
    },
  });
}

const withoutEndpoint = (vpc: IVpc): readonly string[] => {
  const endpoints = vpc.node.root.node
    .findAll()
    .filter((each) => each instanceof CfnVPCEndpoint)
    .filter(({ vpcId }) => vpcId === vpc.vpcId)
    // A name may be one of CloudFormation's functions, with the end among its parts.
    .map((each) => JSON.stringify(Stack.of(each).resolve(each.serviceName)));
  return Object.entries(ASKED).flatMap(([end, title]) =>
    endpoints.some((name) => name.includes(`.${end}"`)) ? [] : [title],
  );
};
