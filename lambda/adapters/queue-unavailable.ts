import { OncehookError } from '../core/errors.ts';

/** Wraps an error from SQS, or from the S3 bucket that holds message bodies. */
export const queueUnavailable = (doing: string, error: unknown): OncehookError =>
  new OncehookError('QUEUE_UNAVAILABLE', `${doing}: ${error instanceof Error ? error.name : 'unknown'}`, {
    retryable: true,
    cause: error,
  });
