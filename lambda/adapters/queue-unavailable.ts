import { OncehookError, withDenial } from '../core/errors.ts';

/** Wraps an error from SQS, or from the S3 bucket that holds message bodies. */
export function queueUnavailable(doing: string, error: unknown): OncehookError {
  const message = withDenial(`${doing}: ${error instanceof Error ? error.name : 'unknown'}`, error);
  return new OncehookError('QUEUE_UNAVAILABLE', message, { retryable: true, cause: error });
}
