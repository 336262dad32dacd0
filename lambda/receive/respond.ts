/**
 * Converts an outcome to an HTTP response. The status tells the provider whether to retry: 2xx means no, and any other
 * status means that it should retry or that the request was rejected. Statuses 3xx, 403, 406, 409 and 410 are never
 * used, because some senders stop permanently after them.
 */

import { OUTCOME_HEADER } from '../contract.ts';
import { assertNever } from '../core/assert-never.ts';
import {
  type DeliveryOutcome,
  type EventOutcome,
  type HandshakeResponse,
  isAcknowledged,
  type Rejection,
} from '../core/outcome.ts';

/** A Lambda response for API Gateway, in payload format 2.0. */
export interface HttpResponse {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

interface Reply {
  readonly status: number;
  /** The fixed value that the sender sees. It never reveals why a signature was rejected. */
  readonly outcome: string;
  readonly retryAfterSeconds?: number;
}

/** The `Retry-After` value, in seconds, for transient conditions. */
const SOON = 5;

/** The response to an unexpected error. */
export const unexpected = (): HttpResponse => toResponse({ status: 500, outcome: 'failed' }, { outcome: 'failed' });

/** The response to an invocation that is not an HTTP request. */
export const notARequest = (): HttpResponse =>
  toResponse({ status: 400, outcome: 'malformed' }, { outcome: 'malformed' });

export function respond(delivery: DeliveryOutcome): HttpResponse {
  if (delivery.kind === 'handshake') return handshakeResponse(delivery);
  const response = delivery.kind === 'rejected' ? rejectionResponse(delivery.rejection) : eventsResponse(delivery);
  return delivery.isEmpty === true ? { ...response, body: '' } : response;
}

function rejectionResponse(rejection: Rejection): HttpResponse {
  const reply = replyToRejection(rejection);
  return toResponse(reply, { outcome: reply.outcome });
}

function eventsResponse(delivery: Extract<DeliveryOutcome, { readonly kind: 'handled' }>): HttpResponse {
  const replies = delivery.events.map(({ outcome }) => replyToEvent(outcome, delivery.successStatus));
  const [first = { status: delivery.successStatus, outcome: 'ignored' }] = replies;
  const worst = replies.reduce((one, other) => (rank(other) > rank(one) ? other : one), first);
  const entries = delivery.events.map(({ eventId }, index) => ({ outcome: replies[index]?.outcome, eventId }));
  const response = toResponse(worst, delivery.isBatch ? { outcome: worst.outcome, events: entries } : entries[0]);
  const { successBody } = delivery;
  if (successBody === undefined || worst.status !== 200) return response;
  return {
    ...response,
    headers: { ...response.headers, 'content-type': successBody.contentType },
    body: successBody.text,
  };
}

const handshakeResponse = ({ status, contentType, headers, body }: HandshakeResponse): HttpResponse => ({
  statusCode: status,
  headers: {
    ...headers,
    ...(status === 204 ? {} : { 'content-type': contentType }),
    'x-content-type-options': 'nosniff',
    [OUTCOME_HEADER]: 'handshake',
  },
  body,
});

function replyToEvent(outcome: EventOutcome, successStatus: number): Reply {
  if (isAcknowledged(outcome)) return { status: successStatus, outcome: outcome.kind };
  switch (outcome.kind) {
    case 'failed':
      return { status: 500, outcome: 'failed' };
    case 'retry-later':
      return { status: 503, outcome: 'retry-later', retryAfterSeconds: outcome.retryAfterSeconds };
    case 'in-progress':
      return { status: 503, outcome: 'in-progress', retryAfterSeconds: outcome.retryAfterSeconds };
    case 'claim-lost':
      return { status: 503, outcome: 'claim-lost', retryAfterSeconds: SOON };
    case 'too-little-time':
      return { status: 503, outcome: 'too-little-time', retryAfterSeconds: SOON };
    case 'store-down':
      return { status: 503, outcome: 'store-unavailable', retryAfterSeconds: SOON };
    default:
      return assertNever(outcome);
  }
}

function replyToRejection(rejection: Rejection): Reply {
  switch (rejection.kind) {
    case 'malformed':
      return { status: 400, outcome: rejection.kind };
    case 'unauthenticated':
      return { status: 401, outcome: rejection.kind };
    case 'unknown-source':
      return { status: 404, outcome: rejection.kind };
    case 'wrong-method':
      return { status: 405, outcome: rejection.kind };
    case 'too-large':
      return { status: 413, outcome: rejection.kind };
    case 'unknown-encoding':
      return { status: 415, outcome: rejection.kind };
    case 'no-secret':
    case 'key-unavailable':
      return { status: 503, outcome: rejection.kind, retryAfterSeconds: SOON };
    default:
      return assertNever(rejection);
  }
}

// A batch responds with its highest-ranked status: a failure, then the longest `Retry-After`, then a success.
const rank = (reply: Reply): number =>
  reply.status === 500 ? 1_000_000 : reply.status >= 500 ? 1000 + (reply.retryAfterSeconds ?? 0) : reply.status;

function toResponse(reply: Reply, body: unknown): HttpResponse {
  return {
    statusCode: reply.status,
    headers: {
      'content-type': 'application/json',
      [OUTCOME_HEADER]: reply.outcome,
      ...(reply.retryAfterSeconds === undefined ? {} : { 'retry-after': String(reply.retryAfterSeconds) }),
      ...(reply.status === 405 ? { allow: 'POST' } : {}),
    },
    body: reply.status === 204 ? '' : JSON.stringify(body),
  };
}
