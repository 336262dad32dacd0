/** A delivery as the test describes it. */
export interface Delivery {
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  /** Extra fields of API Gateway's event. */
  readonly event?: Readonly<Record<string, unknown>>;
  readonly method?: string;
  readonly base64?: boolean;
}

/** Builds an API Gateway event in payload format 2.0, with the fields that the receiver reads. */
export function toApiEvent(
  source: string,
  { body, headers = {}, event = {}, method = 'POST', base64 }: Delivery,
): object {
  const isBase64 = base64 ?? typeof body !== 'string';
  return {
    version: '2.0',
    routeKey: 'ANY /webhooks/{source}',
    rawPath: `/webhooks/${source}`,
    rawQueryString: '',
    headers,
    requestContext: { http: { method, path: `/webhooks/${source}` }, requestId: 'request-1', stage: '$default' },
    pathParameters: { source },
    body: isBase64 ? Buffer.from(body).toString('base64') : body,
    isBase64Encoded: isBase64,
    ...event,
  };
}
