/**
 * Converts an API Gateway event to an {@link InboundRequest}. Every field is type-checked, and none is assumed to
 * exist.
 *
 * @see https://docs.aws.amazon.com/apigateway/latest/developerguide/http-api-develop-integrations-lambda.html (payload
 * format 2.0)
 */
import type { InboundRequest } from '../core/event.ts';
import type { EpochMs } from '../core/time.ts';
import { isObject } from '../core/unknown-value.ts';

/** Returns `undefined` unless the event is an HTTP API request in payload format 2.0. */
export function readRequest(event: unknown, receivedAt: EpochMs): InboundRequest | undefined {
  if (!isObject(event) || event['version'] !== '2.0') return undefined;
  const context = isObject(event['requestContext']) ? event['requestContext'] : {};
  const http = isObject(context['http']) ? context['http'] : {};
  return {
    method: text(http['method']).toUpperCase(),
    ...addressOf(event),
    sender: text(http['sourceIp']),
    requestId: text(context['requestId']),
    query: text(event['rawQueryString']),
    headers: lowerCase(isObject(event['headers']) ? event['headers'] : {}),
    body: bodyBytes(event),
    receivedAt,
  };
}

// Only the boolean `true` means base64. API Gateway never sends the string "true", so such a body is read as text.
function bodyBytes(event: Readonly<Record<string, unknown>>): Uint8Array {
  const body = text(event['body']);
  return event['isBase64Encoded'] === true ? Buffer.from(body, 'base64') : Buffer.from(body, 'utf8');
}

// The path ends in the source's name, or in that and a tenant's name, regardless of any stage or `path` prefix. API
// Gateway has already decoded the tenant's name, so it may contain anything, and the route is preferred to the path.
function addressOf(event: Readonly<Record<string, unknown>>): Pick<InboundRequest, 'source' | 'tenantName'> {
  const { source, tenant } = isObject(event['pathParameters']) ? event['pathParameters'] : {};
  const path = text(event['rawPath']);
  const sourceIn = (prefix: string) => (typeof source === 'string' ? source : (/\/([^/]+)$/.exec(prefix)?.[1] ?? ''));
  if (typeof tenant === 'string') {
    const prefix = before(text(event['routeKey']), '/{tenant}') ?? before(path, `/${tenant}`);
    if (prefix !== undefined) return { source: sourceIn(prefix), tenantName: tenant };
  }
  return { source: sourceIn(path) };
}

const before = (path: string, end: string): string | undefined =>
  path.endsWith(end) ? path.slice(0, -end.length) : undefined;

// Header names that differ only in case are one repeated header. The values are joined with a comma, as API Gateway
// does, so that a repeated signature header is detected.
function lowerCase(headers: Readonly<Record<string, unknown>>): Readonly<Record<string, string>> {
  const lowered = new Map<string, string>();
  for (const [name, value] of Object.entries(headers)) {
    if (typeof value !== 'string') continue;
    const key = name.toLowerCase();
    const before = lowered.get(key);
    lowered.set(key, before === undefined ? value : `${before},${value}`);
  }
  return Object.fromEntries(lowered);
}

const text = (value: unknown): string => (typeof value === 'string' ? value : '');
