/**
 * Escapes U+FFFE and U+FFFF, which are valid in JSON but not in an SQS message. The JSON value is unchanged.
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
export const toMessageBody = (json: string): string =>
  json.replaceAll('\ufffe', '\\ufffe').replaceAll('\uffff', '\\uffff');
