/** The probe: a request without an event or a provider's signature, which asks whether a URL has a working `db.route`. */

import { DATABASE_UNAVAILABLE } from '../../core/handler/sql-handler.ts';
import type { PostResult } from '../../core/ports.ts';
import { type DurationMs, plus, seconds } from '../../core/time.ts';
import { asBytes } from './build-request.ts';
import { explainProbeFailure, forwardFailed, type RouteNames } from './explain-failure.ts';
import { FORWARD_HEADER, probeAttempt, signForwardHeader } from './protocol/forward-header.ts';
import { markOf } from './response-origin.ts';
import { CONNECT_SECONDS, type ForwardDeps, type ResolvedTarget } from './target.ts';

/** Valid JSON, so that a body parser in front of `db.route` lets it pass. */
const BODY = '{"oncehook":"probe"}';

/** Sends one probe. */
export function sendProbe(
  deps: ForwardDeps,
  { href, route }: ResolvedTarget,
  timeout: DurationMs,
  signal: AbortSignal,
): Promise<PostResult> {
  const body = Buffer.from(BODY);
  const attempt = probeAttempt(plus(deps.wallClock.now(), timeout));
  const headers = {
    'user-agent': 'oncehook',
    'content-type': 'application/json',
    ...asBytes(route.headers),
    [FORWARD_HEADER]: signForwardHeader(attempt, { headers: {}, body }, route.secret),
  };
  return deps.post({
    url: href,
    headers,
    body,
    timeout,
    connectTimeout: seconds(CONNECT_SECONDS),
    wantsDetails: true,
    signal,
  });
}

/**
 * Returns why events must not be sent after this response to a probe, or `undefined` if they may. A `busy` response
 * passes, because `db.route` sends it only after it has verified the secret.
 *
 * @param isOtherFormat Whether the events are not JSON. A JSON parser that consumes the probe then leaves them unread.
 */
export function probeFailureOf(response: PostResult, names: RouteNames, isOtherFormat: boolean): Error | undefined {
  const mark = markOf(response);
  if (mark?.kind === 'ready' || mark?.kind === 'busy') return undefined;
  if (mark?.kind === 'misconfigured' && mark.reason === 'body-consumed' && isOtherFormat) return undefined;
  const error = forwardFailed(explainProbeFailure(response, names));
  return mark?.kind === 'database-unavailable' ? Object.assign(error, { name: DATABASE_UNAVAILABLE }) : error;
}
