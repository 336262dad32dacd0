import type { ResponseFacts } from '../console/api.ts';

/**
 * Formats a route's response, such as `422 application/json in 35 ms, request ID req_7`. The result includes untrusted
 * text from the route. The console's browser app also uses this function.
 */
export function describeResponse({ status, contentType, durationMs, requestId }: ResponseFacts): string {
  if (status === null) return `no response after ${durationMs} ms`;
  const type = contentType === null ? '' : ` ${contentType}`;
  return `${status}${type} in ${durationMs} ms${requestId === null ? '' : `, request ID ${requestId}`}`;
}
