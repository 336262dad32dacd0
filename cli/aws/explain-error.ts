/**
 * Translates AWS errors into one-line messages. Errors are matched by name, because duplicate SDK copies break
 * `instanceof`. SDK messages are omitted, since they may quote the request. Only a denial's action and cause are kept.
 */
import { isThrottled, nameOf } from '../../lambda/adapters/dynamodb/translate-error.ts';
import { isOncehookError } from '../../lambda/core/errors.ts';
import { memberAt } from '../../lambda/core/unknown-value.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { CliError, hasKind } from '../base/cli-error.ts';
import { type ServiceName, titleOf } from './deployment-target.ts';

/** The request that failed. */
export interface AwsRequest {
  readonly service: ServiceName;
  /** The IAM action name, without the service prefix. */
  readonly action: string;
  /** The resource, as named in the message. */
  readonly resource: string;
  readonly isLocal: boolean;
  /** What to do if no policy allows the request. @default attach the operator's policy */
  readonly howToGrant?: string;
}

export function explainError(request: AwsRequest, error: unknown): UserError {
  return error instanceof UserError ? error : explain(request, error);
}

/** Whether an explained error means that the operator lacks a permission. */
export const isAccessDenied = (error: unknown): error is CliError => hasKind(error, 'not-granted', 'blocked');

/** Whether an explained error means that a request was throttled. */
export const wasThrottled = (error: unknown): boolean => hasKind(error, 'throttled');

type PolicyOutput = `${'Operator' | 'HistoryPayload' | 'SelfTest' | 'Targets'}PolicyArn`;

/** The advice for a request that one of the stack's policies allows. */
export const attachPolicy = (output: PolicyOutput): string => `Attach the policy in the stack output ${output}.`;

/** A `catch` callback that names the policy for requests that shared code makes, and has already explained. */
export const needsPolicy =
  (output: PolicyOutput) =>
  (error: unknown): never => {
    throw hasKind(error, 'not-granted') ? new CliError(error.kind, error.problem, attachPolicy(output)) : error;
  };

/** Runs an AWS call and converts its errors to UserErrors. Oncehook's own errors are rethrown unchanged. */
export async function withExplainedErrors<T>(request: AwsRequest, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (isOncehookError(error) || error instanceof UserError) throw error;
    throw explainError(request, error);
  }
}

export const emulatorNotResponding = (): UserError =>
  new UserError(
    'The local emulator is not responding. Run npx oncehook start, with the same options as before, such as --data.',
  );

function explain({ service, action, resource, isLocal, howToGrant }: AwsRequest, error: unknown): UserError {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const name = nameOf(error);
  if (isLocal && /^(ECONNREFUSED|ECONNRESET|UnrecognizedClientException)$/.test(code || name)) {
    return emulatorNotResponding();
  }
  if (code === 'ERR_PROXY_TUNNEL') return new UserError(explainTunnel(service, memberAt(error, 'statusCode')));
  if (name === 'AccessDenied' && /MultiFactorAuthentication/.test(oneLine(error))) {
    return new UserError('AWS rejected the MFA code. Wait for the next code and try again.');
  }
  if (/^(UnauthorizedOperation|AuthorizationErrorException|AccessDenied.*)$/.test(name)) {
    // The denied action can differ from the request: without s3:ListBucket, reading a missing object is denied.
    const denied = /not authorized to perform: ([a-z0-9-]+:[A-Za-z]+)/.exec(oneLine(error))?.[1];
    const problem = `Access denied: ${denied ?? `${service}:${action}`} on ${resource}.`;
    const advice = adviceIfBlocked(oneLine(error));
    return advice === undefined
      ? new CliError('not-granted', problem, howToGrant ?? attachPolicy('OperatorPolicyArn'))
      : new CliError('blocked', problem, advice);
  }
  switch (name) {
    case 'ResourceNotFoundException':
    case 'QueueDoesNotExist':
    case 'AWS.SimpleQueueService.NonExistentQueue':
    case 'NoSuchBucket':
      return new UserError(`Cannot find ${resource} in this account and Region. Check --region and AWS_PROFILE.`);
    case 'CredentialsProviderError':
    case 'UnrecognizedClientException':
    case 'InvalidClientTokenId':
    case 'TokenProviderError':
    case 'ExpiredToken':
    case 'ExpiredTokenException':
    case 'InvalidSignatureException':
    case 'SignatureDoesNotMatch':
      return new UserError(
        'AWS credentials are missing, invalid or expired. Sign in again (aws sso login), or set AWS_PROFILE.',
      );
    case 'TimeoutError':
      return new UserError(`${titleOf(service)} timed out. Check your connection and try again.`);
    default: {
      if (oneLine(error) === 'Region is missing')
        return new UserError('No AWS Region is configured. Pass --region, or set AWS_REGION.');
      const problem = `${titleOf(service)} ${action} failed: ${code || name || 'no response'}`;
      return isThrottled({ name: code || name }) ? new CliError('throttled', problem) : new UserError(problem);
    }
  }
}

/** Node's own message is omitted, because it quotes the proxy's URL. @param status The proxy's, if it responded. */
function explainTunnel(service: ServiceName, status: unknown): string {
  if (status === 407)
    return 'The proxy needs a valid user name and password (407). Put them in its URL, as in http://USER:PASSWORD@HOST:PORT.';
  return status === 403
    ? `The proxy refused the connection to ${titleOf(service)} (403). Ask its administrator to allow AWS's hosts.`
    : `The proxy did not connect to ${titleOf(service)} (${status ?? 'no response'}). Check --proxy or HTTPS_PROXY.`;
}

/**
 * Attaching a policy cannot override an explicit denial, or a policy that limits the caller's permissions.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html
 */
function adviceIfBlocked(message: string): string | undefined {
  const explicit = /with an explicit deny(?: in ([\w -]+? (?:policy|boundary)))?/.exec(message);
  const limit = /because no ((?:service control|session|VPC endpoint) policy|permissions boundary)/.exec(message);
  if (explicit === null && limit === null) return undefined;
  const blocker = explicit?.[1] ?? `a ${limit?.[1] ?? 'policy'}`;
  return `It is blocked by ${blocker}. Check --region and --profile, or ask your AWS administrator.`;
}
