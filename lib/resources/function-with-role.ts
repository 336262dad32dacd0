import { join } from 'node:path';
import type { Duration } from 'aws-cdk-lib';
import { Effect, PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import {
  Code,
  Function as LambdaFunction,
  LoggingFormat,
  type RecursiveLoop,
  Runtime,
  RuntimeFamily,
  SystemLogLevel,
  Tracing,
} from 'aws-cdk-lib/aws-lambda';
import { LogGroup } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';
import { UserError } from '../../lambda/core/user-error.ts';
import { type FunctionName, HANDLER } from '../bundling/functions.ts';
import type { Settings } from '../config/settings.ts';
import { MAX_VARIABLE_BYTES, variableBytes } from '../config/variable-bytes.ts';
import { acknowledge } from './acknowledge.ts';
import { durabilityOf } from './durability.ts';

/** By its name: `NODE_24` is younger than the oldest CDK that this works with. */
const NODE_24 = new Runtime('nodejs24.x', RuntimeFamily.NODEJS, { supportsInlineCode: true });

/**
 * What Lambda does in the name of a function in a VPC; none of it has a resource to name.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html
 */
const IN_VPC = new PolicyStatement({
  actions: [
    'ec2:AssignPrivateIpAddresses',
    'ec2:CreateNetworkInterface',
    'ec2:DeleteNetworkInterface',
    'ec2:DescribeNetworkInterfaces',
    'ec2:DescribeSubnets',
    'ec2:UnassignPrivateIpAddresses',
  ],
  resources: ['*'],
});

/** Three generated resource names and the retention, as JSON. */
const HISTORY_VARIABLE_BYTES = 450;

export interface FunctionWithRoleProps {
  readonly settings: Settings;
  readonly bundle: FunctionName;
  readonly description: string;
  readonly timeout: Duration;
  readonly memoryMb: number;
  /** Invocations at once that are kept for it alone, and are the most it has. @default none, and no limit of its own */
  readonly reservedConcurrency?: number | undefined;
  /** What Lambda does with a function whose own messages call it again. @default it stops it after about 16 rounds */
  readonly recursiveLoop?: RecursiveLoop;
  readonly environment: Readonly<Record<string, string>>;
  /** Whether it runs the user's code, and so has the user's variables and layers. @default false */
  readonly runsHandlers?: boolean;
  /** What it may do, but for writing its own log. */
  readonly grants: readonly PolicyStatement[];
}

/** One of our functions, with a role and a log group that are its own. */
export class FunctionWithRole extends Construct {
  /** That of its bundle. */
  readonly name: FunctionName;
  readonly lambda: LambdaFunction;
  readonly logGroup: LogGroup;
  readonly role: Role;

  constructor(scope: Construct, id: string, props: FunctionWithRoleProps) {
    super(scope, id);
    const { settings, reservedConcurrency, recursiveLoop, runsHandlers = false } = props;
    const { network, tracing } = settings;
    const isInVpc = network.vpc !== undefined;
    const environment = { ...(runsHandlers && settings.environment), ...props.environment };
    // History adds its variable later.
    const bytes =
      variableBytes(environment) + (runsHandlers && settings.history !== false ? HISTORY_VARIABLE_BYTES : 0);
    if (bytes > MAX_VARIABLE_BYTES) {
      // Nothing else that is told to a function can be long.
      const [whose, advice] = runsHandlers
        ? ['environment, tables and secrets', ': move long values into a secret or a module']
        : ['deliverTo', ''];
      throw new UserError(
        `${whose}: a function's environment variables need at least ${bytes} bytes, but Lambda allows ${MAX_VARIABLE_BYTES}${advice}`,
      );
    }
    this.name = props.bundle;

    this.logGroup = new LogGroup(this, 'Logs', {
      retention: settings.logRetentionDays,
      removalPolicy: durabilityOf(settings).removalPolicy,
    });

    // Written out here: the managed policy for Lambda's logs allows every log group of the account.
    this.role = new Role(this, 'Role', {
      assumedBy: new ServicePrincipal('lambda.amazonaws.com'),
      inlinePolicies: {
        [id]: new PolicyDocument({
          statements: [
            ...props.grants,
            ...(isInVpc ? [IN_VPC] : []),
            new PolicyStatement({
              effect: Effect.ALLOW,
              actions: ['logs:CreateLogStream', 'logs:PutLogEvents'],
              resources: [this.logGroup.logGroupArn],
            }),
          ],
        }),
      },
    });

    this.lambda = new LambdaFunction(this, 'Function', {
      description: props.description,
      runtime: NODE_24,
      architecture: settings.architecture,
      code: Code.fromAsset(join(settings.bundles, props.bundle)),
      handler: HANDLER,
      timeout: props.timeout,
      memorySize: props.memoryMb,
      environment,
      role: this.role,
      logGroup: this.logGroup,
      // What our own lines are, so that one query reads them and the runtime's.
      loggingFormat: LoggingFormat.JSON,
      // Without the lines in which Lambda says that an invocation began and ended well: they would be as long as our own. What
      // ends badly it still tells. https://docs.aws.amazon.com/lambda/latest/dg/monitoring-cloudwatchlogs-log-level.html
      systemLogLevelV2: SystemLogLevel.WARN,
      ...(recursiveLoop === undefined ? {} : { recursiveLoop }),
      ...(reservedConcurrency === undefined ? {} : { reservedConcurrentExecutions: reservedConcurrency }),
      ...(runsHandlers && settings.layers.length > 0 && { layers: [...settings.layers] }),
      ...network,
      tracing,
    });
    if (tracing !== Tracing.DISABLED || isInVpc) {
      acknowledge(this.role, {
        id: 'AwsSolutions-IAM5[Resource::*]',
        reason: 'X-Ray and Lambda network interfaces do not support resource-level permissions.',
      });
    }
  }
}
