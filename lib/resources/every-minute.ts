import { Rule, Schedule } from 'aws-cdk-lib/aws-events';
import { ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Duration } from 'aws-cdk-lib/core';
import type { FunctionWithRole } from './function-with-role.ts';

/**
 * The minimum that Lambda allows. A run that cannot start in time is dropped, because the next run does the same work.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/api/API_PutFunctionEventInvokeConfig.html
 */
const MAX_EVENT_AGE = Duration.seconds(60);

/** Invokes a function once a minute. */
export function runEveryMinute(scope: FunctionWithRole, description: string): void {
  const { lambda } = scope;
  // Disable retries in both Lambda, which retries a failed run, and EventBridge, which retries a failed invocation
  // request.
  lambda.configureAsyncInvoke({ retryAttempts: 0, maxEventAge: MAX_EVENT_AGE });
  const retryPolicy = { maximumRetryAttempts: 0, maximumEventAgeInSeconds: MAX_EVENT_AGE.toSeconds() };
  const rule = new Rule(scope, 'EveryMinute', {
    description,
    schedule: Schedule.rate(Duration.minutes(1)),
    // The CDK's `LambdaFunction` target puts the stack name in its permission's logical ID, which would differ
    // between stages.
    targets: [{ bind: () => ({ arn: lambda.functionArn, retryPolicy }) }],
  });
  lambda.addPermission('EveryMinute', {
    principal: new ServicePrincipal('events.amazonaws.com'),
    sourceArn: rule.ruleArn,
  });
}
