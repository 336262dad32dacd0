/** The sentences about effects and a route's response that the CLI and the console's browser app share. */
import type { EventDetails, RecordedEffects, ResponseFacts } from '../base/views.ts';

export const SQL_WRITES = "A SQL handler's writes are not recorded.";

export const PUBLISHED = 'Published at least once. Every target accepted it, and any duplicate has the same key.';

export const describeOmitted = (count: number): string =>
  `${count} more ${count === 1 ? 'effect was' : 'effects were'} not recorded, because of the size limit.`;

/** Why the application that stands has no effects to show, or `undefined` if it has them or there is none. */
export function explainMissing(
  {
    status,
    payload,
    isForwarded,
    isPublished,
  }: Pick<EventDetails, 'status' | 'payload' | 'isForwarded' | 'isPublished'>,
  recorded: readonly RecordedEffects[],
): string | undefined {
  if (status !== 'processed' || recorded.some(({ isCurrent }) => isCurrent)) return undefined;
  if (payload === 'erased') return 'Erased by an operator.';
  if (isForwarded) return 'Not recorded, because the event was forwarded to your application.';
  if (isPublished) return 'Not recorded, because the event was published. Its result names the targets.';
  return 'Not recorded. Either history: { effects: true } was not set, or the function stopped just after the commit.';
}

/**
 * Formats a route's response, such as `422 application/json in 35 ms, request ID req_7`. The result includes untrusted
 * text from the route.
 */
export function describeResponse({ status, contentType, durationMs, requestId }: ResponseFacts): string {
  if (status === null) return `no response after ${durationMs} ms`;
  const type = contentType === null ? '' : ` ${contentType}`;
  return `${status}${type} in ${durationMs} ms${requestId === null ? '' : `, request ID ${requestId}`}`;
}

/** Shown for an event whose route reported that it sent no statement. Oncehook cannot tell which cause applies. */
export const NO_STATEMENTS =
  'No statement joined the transaction. That is expected if the route ignores this event. If the route wrote anything, it used a client other than the ambient one, so a retry can repeat its writes.';
