/** Recognizes the responses with status 200 by which AWS reports that all or part of a call failed. */

/** Fields that are absent, zero or empty after a complete success. */
const FAILURE_FIELDS = [
  // EventBridge
  'FailedEntryCount',
  // SQS and SNS
  'Failed',
  // DynamoDB
  'UnprocessedItems',
  'UnprocessedKeys',
  // Kinesis and Firehose
  'FailedRecordCount',
  'FailedPutCount',
  // Lambda
  'FunctionError',
  // S3 and Glue
  'Errors',
  // ECS
  'failures',
];

const isSet = (value: unknown): boolean =>
  typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : Boolean(value);

/**
 * Returns the field by which a step's result reports a failure, if the result is a response of the AWS SDK or a list of
 * them. The field's value is not returned, because it may quote the payload.
 */
export function failedFieldOf(result: unknown): string | undefined {
  for (const each of [result].flat()) {
    const response: Readonly<Record<string, unknown>> = Object(each);
    if (response['$metadata'] === undefined) continue;
    const field = FAILURE_FIELDS.find((name) => isSet(response[name]));
    if (field !== undefined) return field;
    // DynamoDB's BatchExecuteStatement reports each statement separately.
    const statements = response['Responses'];
    if (Array.isArray(statements) && statements.some((statement) => statement?.Error !== undefined)) return 'Responses';
  }
  return undefined;
}
