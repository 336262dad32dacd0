import { Aws } from 'aws-cdk-lib';
import { ManagedPolicy } from 'aws-cdk-lib/aws-iam';
import { Construct } from 'constructs';
import { INBOX, OPERATOR_ACTIONS } from '../../lambda/contract.ts';
import type { Parts } from '../parts.ts';
import { acknowledge } from '../resources/acknowledge.ts';
import { acknowledgeObjects } from '../resources/bodies.ts';
import { allow, onKey } from '../resources/grants.ts';

/**
 * What a person, or a job, needs to run `oncehook --stack`. It is attached to nobody: whom you trust with it is yours to
 * say, and it is no small thing, because it reads and replaces the signing secrets.
 */
export class OperatorPolicy extends Construct {
  readonly arn: string;

  constructor(scope: Construct, id: string, parts: Parts) {
    super(scope, id);
    const { storage, secret, retries, outbox, deliveries, reconciliation } = parts;
    const { queues: eventsQueues, work } = retries;
    const ofDeliveries = deliveries === undefined ? [] : [deliveries.queues];
    const { inbox } = storage;
    // With a star where its id would be: who asks by its name asks for a stack of that name.
    const stack = `arn:${Aws.PARTITION}:cloudformation:${Aws.REGION}:${Aws.ACCOUNT_ID}:stack/${Aws.STACK_NAME}/*`;
    const can = OPERATOR_ACTIONS;
    const policy = new ManagedPolicy(this, 'Policy', {
      description: 'Oncehook: what the command line of an operator needs',
      statements: [
        allow(can.stack, stack),
        allow(can.inbox, inbox.tableArn),
        allow(can.attentionIndex, `${inbox.tableArn}/index/${INBOX.attentionIndex}`),
        allow(can.outbox, storage.outbox.tableArn),
        allow(can.sequences, storage.sequences.tableArn),
        ...[eventsQueues.events, outbox.queues.outbox, ...ofDeliveries.map((queues) => queues.deliveries)].map(
          ({ queueArn }) => allow(can.queues, queueArn),
        ),
        allow(can.eventsQueue, eventsQueues.events.queueArn),
        ...[eventsQueues, outbox.queues, ...ofDeliveries].map(({ deadLetters }) =>
          allow(can.deadLetters, deadLetters.queueArn),
        ),
        allow(can.bodies, eventsQueues.bodies.arnForObjects('*')),
        allow(can.bodiesBucket, eventsQueues.bodies.bucketArn),
        allow(can.secrets, secret.arn),
        ...(reconciliation === undefined ? [] : [allow(can.secrets, reconciliation.apiKeys.arn)]),
        allow(can.workFunction, work.lambda.functionArn),
        allow(can.account, '*'),
        ...(parts.history?.operatorGrants ?? []),
        ...onKey(storage),
      ],
    });
    this.arn = policy.managedPolicyArn;

    acknowledgeObjects(policy, eventsQueues.bodies);
    acknowledge(
      policy,
      {
        id: 'AwsSolutions-IAM5[Resource::*]',
        reason: 'These read-only CloudWatch and Lambda actions are account-wide.',
      },
      {
        id: 'AwsSolutions-IAM5[Resource::arn:<AWS::Partition>:cloudformation:<AWS::Region>:<AWS::AccountId>:stack/<AWS::StackName>/*]',
        reason: 'The wildcard is the ID of the one stack with this name, which a lookup by name requires.',
      },
    );
  }
}
