/**
 * Escapes U+FFFE and U+FFFF, which are valid in JSON but not in an SQS message. The JSON value is unchanged.
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
export const toMessageBody = (json: string): string =>
  json.replaceAll('\ufffe', '\\ufffe').replaceAll('\uffff', '\\uffff');

/**
 * Replaces the characters that SQS rejects. An attribute is plain text, and so has no escapes.
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
export const toAttribute = (text: string): string =>
  text.replaceAll(/[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
