import { memberAt } from '../../core/unknown-value.ts';

/**
 * Whether a read failed because of a Secrets Manager or network outage: no response, a 5xx status or throttling. Any
 * other error, including an unknown one, is not an outage.
 *
 * The status is checked as well as `$fault`, because the SDK reports an unmodelled error as a `client` fault even with
 * status 503.
 *
 * @see https://docs.aws.amazon.com/secretsmanager/latest/apireference/CommonErrors.html
 */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const status = statusOf(error);
  if (status !== undefined && (status >= 500 || status === TOO_MANY_REQUESTS)) return true;
  if ('$fault' in error && error.$fault === 'server') return true;
  return OUTAGES.has(error.name) || ('code' in error && NO_CONNECTION.has(error.code));
}

const TOO_MANY_REQUESTS = 429;

const OUTAGES: ReadonlySet<string> = new Set([
  'TimeoutError',
  'RequestTimeout',
  'RequestTimeoutException',
  'Throttling',
  'ThrottlingException',
  'ThrottledException',
  'TooManyRequestsException',
  'RequestLimitExceeded',
  'SlowDown',
]);

/** @see https://nodejs.org/api/errors.html#common-system-errors */
const NO_CONNECTION: ReadonlySet<unknown> = new Set([
  'EAI_AGAIN',
  'ECONNABORTED',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'ENETDOWN',
  'ENETUNREACH',
  'ENOTFOUND',
  'EPIPE',
  'ETIMEDOUT',
]);

function statusOf(error: Error): number | undefined {
  const status = memberAt(error, '$metadata', 'httpStatusCode');
  return typeof status === 'number' ? status : undefined;
}
