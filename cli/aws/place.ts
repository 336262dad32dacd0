import { UserError } from '../../lambda/core/user-error.ts';
import type { LocalState } from '../local-state.ts';

/** The deployment that a command targets. */
export type Place =
  | { readonly kind: 'local'; readonly state: LocalState }
  | {
      readonly kind: 'stack';
      readonly stack: string;
      /** Which one of a stack that has several. */
      readonly receiver?: string | undefined;
      readonly region: string | undefined;
    };

/** Where AWS requests go: a place, or a Region without a stack. */
export type Account = Place | { readonly kind: 'region'; readonly region: string | undefined };

/**
 * @param stack `<stack>`, its ARN, or `<stack>/<receiver>`.
 * @throws UserError when neither a stack nor a running emulator is available.
 */
export function choosePlace(
  stack: string | undefined,
  region: string | undefined,
  state: LocalState | undefined,
): Place {
  if (stack !== undefined) {
    const [, name = stack, receiver] = /^([A-Za-z0-9-]+)\/([A-Za-z0-9]*)$/.exec(stack) ?? [];
    return { kind: 'stack', stack: name, receiver, region };
  }
  if (region !== undefined) throw new UserError('--region requires --stack NAME.');
  if (state !== undefined) return { kind: 'local', state };
  throw new UserError('The local emulator is not running. Run npx oncehook start, or pass --stack NAME.');
}

export const describePlace = (place: Place): string =>
  place.kind === 'local'
    ? `Using the local emulator (${place.state.apiUrl})`
    : `Using stack ${[place.stack, place.receiver].filter((part) => part !== undefined).join('/')}${place.region === undefined ? '' : ` (${place.region})`}`;

/** A person waits for it, so silence ends in seconds. */
const TIMEOUT_MS = 10_000;

/** Services, as IAM calls them. */
export type ServiceName = 'cloudformation' | 'cloudwatch' | 'dynamodb' | 'lambda' | 's3' | 'secretsmanager' | 'sqs';

const TITLES: Readonly<Record<ServiceName, string>> = {
  cloudformation: 'CloudFormation',
  cloudwatch: 'CloudWatch',
  dynamodb: 'DynamoDB',
  lambda: 'Lambda',
  s3: 'S3',
  secretsmanager: 'Secrets Manager',
  sqs: 'SQS',
};

export const titleOf = (service: ServiceName): string => TITLES[service];

/**
 * How a client reaches its service. In AWS it looks where every AWS tool looks: environment, profile, role, and
 * `AWS_ENDPOINT_URL_…` too.
 *
 * @throws UserError when the emulator has no such service.
 */
export function clientConfig(place: Account, service: ServiceName) {
  const timeouts = {
    maxAttempts: 3,
    requestHandler: { connectionTimeout: TIMEOUT_MS, requestTimeout: TIMEOUT_MS, throwOnRequestTimeout: true },
  };
  if (place.kind !== 'local') return { ...timeouts, ...(place.region === undefined ? {} : { region: place.region }) };
  const { endpoints, region, credentials } = place.state;
  // Among the endpoints CloudWatch has the name of its host.
  const endpoint = endpoints[service === 'cloudwatch' ? 'monitoring' : service];
  if (endpoint === undefined)
    throw new UserError(`The running emulator has no ${TITLES[service]} endpoint. Update and restart it.`);
  // A copy, because the client adds a field to those it is given.
  return { ...timeouts, endpoint, region, credentials: { ...credentials } };
}
