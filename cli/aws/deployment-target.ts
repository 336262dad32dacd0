import type { CloudFormationClientConfig } from '@aws-sdk/client-cloudformation';
import { UserError } from '../../lambda/core/user-error.ts';
import type { LocalState } from '../base/local-state.ts';

/** The flags that say how to reach AWS. */
export interface SessionOptions {
  readonly region?: string | undefined;
  readonly profile?: string | undefined;
  readonly proxy?: string | undefined;
}

/** The resolved settings and credentials that all clients of a command share. */
export interface Session {
  readonly region: string;
  readonly profile: string | undefined;
  clientConfig(): Pick<CloudFormationClientConfig, 'profile' | 'region' | 'requestHandler' | 'credentials'>;
}

interface Remote {
  readonly region: string | undefined;
  /** Without a session, clients use the SDK's defaults. */
  readonly session?: Session | undefined;
}

/** The deployment that a command targets. */
export type DeploymentTarget =
  | { readonly kind: 'local'; readonly state: LocalState }
  | (Remote & {
      readonly kind: 'stack';
      readonly stack: string;
      /** Selects one receiver in a stack that has several. */
      readonly receiver?: string | undefined;
    });

/**
 * @param stack A stack's name or ARN, optionally followed by `/<receiver>`.
 * @throws UserError when neither a stack nor a running emulator is available.
 */
export function chooseDeploymentTarget(
  stack: string | undefined,
  region: string | undefined,
  state: LocalState | undefined,
): DeploymentTarget {
  if (stack !== undefined) {
    const [, name = stack, receiver] = /^((?:arn:[^/]+\/[^/]+\/)?[A-Za-z0-9-]+)\/([A-Za-z0-9]*)$/.exec(stack) ?? [];
    return { kind: 'stack', stack: name, receiver, region };
  }
  if (region !== undefined) throw new UserError('--region requires --stack NAME.');
  if (state !== undefined) return { kind: 'local', state };
  throw new UserError('The local emulator is not running. Run npx oncehook start, or pass --stack NAME.');
}

/** Formats the account, Region and profile, where known, in parentheses with a leading space. */
export function describeRemote({ region, session }: Remote, accountId?: string): string {
  const known = [
    accountId && `account ${accountId}`,
    session?.region ?? region,
    session?.profile && `profile ${session.profile}`,
  ].filter(Boolean);
  return known.length === 0 ? '' : ` (${known.join(', ')})`;
}

export const describeTarget = (target: DeploymentTarget, accountId?: string): string =>
  target.kind === 'local'
    ? `Using the local emulator (${target.state.apiUrl})`
    : `Using stack ${[target.stack, target.receiver].filter((part) => part !== undefined).join('/')}${describeRemote(target, accountId)}`;

/** The timeouts are short because an operator is waiting for the command. */
export const REQUEST_TIMEOUTS = { connectionTimeout: 10_000, requestTimeout: 10_000, throwOnRequestTimeout: true };

/** The IAM prefixes of the services that the CLI calls. */
export type ServiceName =
  'cloudformation' | 'cloudwatch' | 'dynamodb' | 'events' | 'lambda' | 's3' | 'secretsmanager' | 'sns' | 'sqs';

const TITLES: Readonly<Record<ServiceName, string>> = {
  cloudformation: 'CloudFormation',
  cloudwatch: 'CloudWatch',
  dynamodb: 'DynamoDB',
  events: 'EventBridge',
  lambda: 'Lambda',
  s3: 'S3',
  secretsmanager: 'Secrets Manager',
  sns: 'SNS',
  sqs: 'SQS',
};

export const titleOf = (service: ServiceName): string => TITLES[service];

/**
 * The configuration of an SDK client. For AWS, the client reads the standard settings: environment variables (including
 * `AWS_ENDPOINT_URL_…`), the profile and the role.
 *
 * @throws UserError if the emulator does not provide the service.
 */
export function clientConfig(target: DeploymentTarget, service: ServiceName) {
  const timeouts = { maxAttempts: 3, requestHandler: REQUEST_TIMEOUTS };
  if (target.kind !== 'local')
    return {
      ...timeouts,
      ...(target.region === undefined ? {} : { region: target.region }),
      ...target.session?.clientConfig(),
    };
  const { endpoints, region, credentials } = target.state;
  // The state file lists CloudWatch under its endpoint prefix, `monitoring`.
  const endpoint = endpoints[service === 'cloudwatch' ? 'monitoring' : service];
  if (endpoint === undefined)
    throw new UserError(`The running emulator has no ${TITLES[service]} endpoint. Update and restart it.`);
  // The developer's own settings could reject a local endpoint, or ask the instance metadata service.
  const fixed = { defaultsMode: 'standard', useFipsEndpoint: false, useDualstackEndpoint: false } as const;
  // The credentials are copied because the SDK client adds a field to the object.
  return { ...timeouts, ...fixed, endpoint, region, credentials: { ...credentials } };
}
