import type { ResponseFacts } from '../base/views.ts';

/**
 * Formats a route's response, such as `422 application/json in 35 ms, request ID req_7`. The result includes untrusted
 * text from the route. The console's browser app also uses this function.
 */
export function describeResponse({ status, contentType, durationMs, requestId }: ResponseFacts): string {
  if (status === null) return `no response after ${durationMs} ms`;
  const type = contentType === null ? '' : ` ${contentType}`;
  return `${status}${type} in ${durationMs} ms${requestId === null ? '' : `, request ID ${requestId}`}`;
}

/** Shown for an event whose route reported that it sent no statement. Oncehook cannot tell which cause applies. */
export const NO_STATEMENTS =
  'No statement joined the transaction. That is expected if the route ignores this event. If the route wrote anything, it used a client other than the ambient one, so a retry can repeat its writes.';
