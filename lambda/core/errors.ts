/**
 * The reasons why Oncehook can fail. Expected outcomes, such as a duplicate, a bad signature or a lost claim, are
 * returned as results instead. A mistake that the user must fix is a `UserError`.
 */
export type OncehookErrorCode =
  /** The handler requested something that cannot be committed. The message gives the details. */
  | 'INVALID_WORK'
  /** A row has a schema version or a shape this code does not know. */
  | 'ROW_UNREADABLE'
  /** A queued message has a version or a shape this code does not know. */
  | 'MESSAGE_UNREADABLE'
  /** SQS did not accept a message, or its body could not be written to or read from S3. */
  | 'QUEUE_UNAVAILABLE'
  /** DynamoDB throttled the request. */
  | 'STORE_THROTTLED'
  /** The request conflicted with a transaction on the same item. */
  | 'STORE_CONFLICT'
  /** DynamoDB did not respond, or returned a server error. */
  | 'STORE_UNAVAILABLE'
  /** Access was denied or the table does not exist. The deployment is at fault, not the event. */
  | 'STORE_MISCONFIGURED';

export class OncehookError extends Error {
  override readonly name = 'OncehookError';
  readonly code: OncehookErrorCode;
  /** Whether the same call may succeed a moment later. */
  readonly retryable: boolean;

  constructor(
    code: OncehookErrorCode,
    message: string,
    options: { readonly retryable: boolean; readonly cause?: unknown },
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.retryable = options.retryable;
  }
}

export const isOncehookError = (error: unknown): error is OncehookError =>
  error instanceof Error && error.name === 'OncehookError';

/** Whether DynamoDB throttled one of Oncehook's own requests. */
export const isStoreThrottled = (error: unknown): boolean => isOncehookError(error) && error.code === 'STORE_THROTTLED';

/** @see https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html */
const DENIAL =
  /not authorized to perform: ([\w-]+:\w+(?: on resource: \S+)?(?: (?:because|with)(?: [\w-]+(?::\w+)?)+)?)/;

/**
 * The action, resource and kind of policy in IAM's denial. The rest is left out: the role's ARN would fill a shortened
 * message, the policy's ARN identifies an organization, and another error could quote an item.
 */
export const denialIn = (error: unknown): string | undefined =>
  error instanceof Error ? DENIAL.exec(String(isOncehookError(error) ? error.cause : error.message))?.[1] : undefined;

/** Appends {@link denialIn} to the text, if the error is a denial. */
export const withDenial = (text: string, error: unknown): string => [text, denialIn(error) ?? []].flat().join(': ');
