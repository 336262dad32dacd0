import { ManagedPolicy } from 'aws-cdk-lib/aws-iam';
import { Construct } from 'constructs';
import type { TargetsOutput } from '../../lambda/contract.ts';
import { addressOf, keyOf, type Target } from '../config/publish-targets.ts';
import { allow } from '../resources/grants.ts';

const DESCRIBE = { bus: 'events:DescribeEventBus', queue: 'sqs:GetQueueAttributes' } as const;

/**
 * The output and the policy with which `oncehook doctor` checks the targets of `publish`. The policy is separate,
 * because the operator policy is close to IAM's size limit, and an app can have many targets.
 */
export class TargetChecks extends Construct {
  /** A {@link TargetsOutput} as JSON. */
  readonly output: string;
  readonly policyArn: string;

  constructor(scope: Construct, id: string, targets: readonly Target[]) {
    super(scope, id);
    const described: TargetsOutput = Object.fromEntries(
      targets.map((target) => [
        target.name,
        {
          ...addressOf(target),
          ...(target.kind === 'queue' && keyOf(target.resource) !== undefined && { hasKey: true }),
        },
      ]),
    );
    this.output = JSON.stringify(described);
    this.policyArn = new ManagedPolicy(this, 'Policy', {
      description: 'Oncehook: let doctor describe the targets of publish',
      statements: Object.entries(DESCRIBE).flatMap(([kind, action]) => {
        const arns = targets.filter((target) => target.kind === kind).map(({ arn }) => arn);
        return arns.length === 0 ? [] : [allow([action], arns)];
      }),
    }).managedPolicyArn;
  }
}
