import { withKinds } from '../../core/failure-kind.ts';
import { DATABASE_UNAVAILABLE, POSSIBLY_APPLIED, RETRY_WROTE_NOTHING } from '../../core/handler/sql-handler.ts';
import { isDelivered, type PostResult } from '../../core/ports.ts';
import { type EpochMs, hours, milliseconds, seconds } from '../../core/time.ts';
import { encodeResult } from '../../process/handler/handler-result.ts';
import { type Rerun, staleEpoch, type Verdict } from '../../process/verdict.ts';
import { readRetryAfter } from '../outbound-webhooks/next-attempt.ts';
import { explainFailure, explainUnconfirmed, forwardFailed, type RouteNames } from './explain-failure.ts';
import { ROUTE_MARK_HEADER } from './protocol/route-mark.ts';
import { firewallOf, markOf } from './response-origin.ts';

/** Spreads the retries of a burst that `db.route` rejected as busy. */
const BUSY_SECONDS = 3;

/** Decides what the route's response, or its absence, means for the event. */
export function verdictOf(
  response: PostResult,
  call: RouteNames & { readonly exactlyOnce: boolean; readonly now: EpochMs; readonly random: number },
): Verdict | Rerun {
  if (response.kind === 'no-answer') {
    return { kind: 'failed', error: forwardFailed(explainFailure(response, call)) };
  }
  const { status } = response;
  const mark = markOf(response);
  const isUnmarkedSuccess = isDelivered(response) && mark === undefined && firewallOf(response) === undefined;
  // The route may or may not have run. A retry could apply the event twice, and marking it as processed could lose it.
  // An unwrapped route would apply the event on every retry. A redriven request can reach such a route again, so every
  // response is checked.
  if (isUnmarkedSuccess && call.exactlyOnce) {
    const error = { name: 'Unconfirmed', message: explainUnconfirmed(status, call) };
    return { kind: 'park', reason: 'unconfirmed', error };
  }
  // Middleware can turn a failure into a 2xx, so an `oncehook-route` header, if present, must also report success.
  if (isUnmarkedSuccess || (isDelivered(response) && (mark?.kind === 'applied' || mark?.kind === 'already-applied'))) {
    const result = encodeResult({
      status,
      guarantee: mark === undefined ? 'at-least-once' : 'exactly-once',
      ...(mark?.kind === 'already-applied' && { alreadyApplied: true }),
    });
    // If the route already had the event, an unknown release sent it.
    const applied = mark?.kind === 'already-applied' ? {} : undefined;
    return { kind: 'applied', output: { result, messages: [], alsoOnce: undefined, applied } };
  }

  if (mark?.kind === 'lower-epoch') return staleEpoch(mark.epoch, {});

  const error = forwardFailed(explainFailure(response, call));
  if (mark?.kind === 'busy') {
    const delaySeconds = 1 + Math.floor(call.random * BUSY_SECONDS);
    return { kind: 'retry-later', error: withKinds(error, { kind: 'route-busy' }), seconds: delaySeconds };
  }
  if (mark?.kind === 'database-unavailable')
    return { kind: 'unavailable', error: Object.assign(error, { name: DATABASE_UNAVAILABLE }) };
  if (mark?.kind === 'misconfigured' && mark.reason === 'incomplete-record') {
    return { kind: 'park', reason: 'possibly-applied', error: { name: POSSIBLY_APPLIED, message: error.message } };
  }
  if (mark?.kind === 'misconfigured' && mark.reason === 'retry-wrote-nothing')
    return { kind: 'park', reason: 'permanent', error: RETRY_WROTE_NOTHING };
  // The cap keeps one wrong header from using up the retry period.
  const retryAfter = milliseconds(Math.min(readRetryAfter(response.retryAfter, call.now) ?? 0, hours(1)));
  return { kind: 'failed', error, retryAfter };
}

/**
 * A 502 or 503 that takes this long is treated as a gateway timeout. A gateway that cannot reach the application
 * responds within milliseconds.
 */
const SLOW_RESPONSE = seconds(1);

/**
 * Whether the route may still be running: the request got no response, or a gateway timed out. Most gateways then
 * respond with 504, Cloudflare with 524, and others, such as Heroku's router, with 502 or 503.
 */
export function mayStillRun(response: PostResult): boolean {
  if (response.kind === 'no-answer') return response.isUnsent !== true;
  const { status, headers, duration = 0 } = response;
  const isTimeout = [504, 524].includes(status) || ([502, 503].includes(status) && duration >= SLOW_RESPONSE);
  return isTimeout && headers?.[ROUTE_MARK_HEADER] === undefined;
}
