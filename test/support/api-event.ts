import { splitTenant } from '../../lambda/core/inbox/tenant-keys.ts';

/** A delivery as the test describes it. */
export interface Delivery {
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  /** Extra fields of API Gateway's event. */
  readonly event?: Readonly<Record<string, unknown>>;
  readonly method?: string;
  readonly base64?: boolean;
}

/**
 * Builds an API Gateway event in payload format 2.0, with the fields that the receiver reads.
 * @param source A source, or `<source>/<name>` for a tenant's URL.
 */
export function toApiEvent(
  source: string,
  { body, headers = {}, event = {}, method = 'POST', base64 }: Delivery,
): object {
  const isBase64 = base64 ?? typeof body !== 'string';
  const { source: name, tenant } = splitTenant(source);
  return {
    version: '2.0',
    routeKey: tenant === undefined ? 'ANY /webhooks/{source}' : `ANY /webhooks/${name}/{tenant}`,
    rawPath: `/webhooks/${source}`,
    rawQueryString: '',
    headers,
    requestContext: { http: { method, path: `/webhooks/${source}` }, requestId: 'request-1', stage: '$default' },
    pathParameters: tenant === undefined ? { source } : { tenant },
    body: isBase64 ? Buffer.from(body).toString('base64') : body,
    isBase64Encoded: isBase64,
    ...event,
  };
}
