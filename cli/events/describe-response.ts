import type { ResponseFacts } from '../console/api.ts';

/** For example `422 application/json in 35 ms, request ID req_7`. It contains the route's text. The browser uses it too. */
export function describeResponse({ status, contentType, durationMs, requestId }: ResponseFacts): string {
  if (status === null) return `no response after ${durationMs} ms`;
  const type = contentType === null ? '' : ` ${contentType}`;
  return `${status}${type} in ${durationMs} ms${requestId === null ? '' : `, request ID ${requestId}`}`;
}
