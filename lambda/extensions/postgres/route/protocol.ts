/**
 * The application's side of the forwarding protocol: authenticates a request, limits concurrency and applies the event.
 * It knows no framework. A wrapper presents its request as a {@link RouteCall}, and sends the response that it gets back.
 */

import { between, type DurationMs, milliseconds, seconds } from '../../../core/time.ts';
import { verifyForwardHeader } from '../../forward/protocol/forward-header.ts';
import type { Warn } from '../transaction/warnings.ts';
import { applyOnce, type RouteDeps } from './apply-once.ts';
import type { RouteSettings } from './options.ts';
import { respondToProbe } from './probe.ts';
import { createReporter } from './report.ts';
import { misconfigured, respond, respondToError } from './responses.ts';
import { releaseSlot, takeSlot } from './slots.ts';

/** One request to a wrapped route. */
export interface RouteCall {
  header(name: string): string | null | undefined;
  /** Reads the body and leaves it for the route. */
  readBody(): Promise<Uint8Array>;
  /** Whether middleware has read the body, so that its original bytes may be gone. */
  readonly isBodyConsumed: boolean;
  /** Runs the route for the event with this key, at most once. No part of its response may reach the client yet. */
  run(warn: Warn, key: string): Promise<Response>;
  /** Called after the commit. Waits at most `limit` for work of the route that may still raise a warning. */
  settle?(limit: DurationMs): Promise<void>;
}

/** Returns the response to send, or `direct` if the wrapper must call the route as if it were not wrapped. */
export type RouteProtocol = (call: RouteCall) => Promise<Response | 'direct'>;

/**
 * Prune once per this many requests. It is well below the batch size, so that pruning outpaces inserts even if some
 * transactions roll back.
 */
const REQUESTS_PER_PRUNE = 10;

/**
 * The longest wait for a slot. It outlasts a burst of typical routes, and stays well within the time limits of
 * serverless hosts.
 */
const MAX_SLOT_WAIT = seconds(3);

/** The longest that a response waits for work which continues after the commit. It outlasts a typical API call. */
const MAX_SETTLE_WAIT = seconds(2);

/**
 * The minimum interval between log entries about rejected requests that have no forwarding header. Scanners reach every
 * public URL, and their requests must not fill the log.
 */
const DIRECT_REQUEST_LOG_INTERVAL = seconds(60);

const DIRECT_REQUEST_REJECTED =
  "Oncehook db.route: a request without a forwarding header got 401. If this handler also serves other paths, wrap only the webhook's path. If the provider still calls it directly, set allowDirect.";

/** Creates the protocol for one wrapped route. */
export function createProtocol(deps: RouteDeps, settings: RouteSettings): RouteProtocol {
  const { secret, allowDirect, maxConcurrency } = settings;
  const { log, clock } = deps;
  let transactions = 0;
  const startReport = createReporter(log);
  let lastLoggedAt = Number.NEGATIVE_INFINITY;
  const logRejectedDirectRequest = (): void => {
    if (clock.now() - lastLoggedAt < DIRECT_REQUEST_LOG_INTERVAL) return;
    lastLoggedAt = clock.now();
    log.warn(DIRECT_REQUEST_REJECTED);
  };

  return async (call) => {
    if (secret.length === 0) return misconfigured(log, 'no-secret');
    const verdict = await verifyForwardHeader(call, secret, clock.now());
    if (verdict.kind === 'rejected') {
      if (verdict.reason === 'altered' && call.isBodyConsumed) return misconfigured(log, 'body-consumed');
      const { reason, absent } = verdict;
      if (absent !== undefined) log.error(`Oncehook db.route: the request lacks ${absent}. Let your proxy pass it on.`);
      if (reason !== 'missing') return respond({ kind: 'rejected', reason });
      if (!allowDirect) {
        logRejectedDirectRequest();
        return respond(verdict);
      }
      log.warn(
        'Oncehook db.route: a direct request is running without deduplication. Remove allowDirect after the cutover.',
      );
      return 'direct';
    }

    const { attempt } = verdict;
    // A wait leaves at least half of the remaining time until `forward` gives up.
    const atMost = (limit: DurationMs) => milliseconds(Math.min(limit, between(clock.now(), attempt.deadline) / 2));
    if (!(await takeSlot(maxConcurrency, atMost(MAX_SLOT_WAIT)))) return respond({ kind: 'busy' });
    const shouldPrune = transactions % REQUESTS_PER_PRUNE === 0;
    transactions += 1;
    const observer = startReport(attempt);
    let response: Response;
    try {
      if (attempt.probe === true) return await respondToProbe(deps, attempt);
      response = await applyOnce({ ...deps, observer }, attempt, shouldPrune, (warn) => call.run(warn, attempt.key));
    } catch (error) {
      const isResponse = error instanceof Response && !error.ok;
      response = isResponse ? respond({ kind: 'rolled-back' }, error) : respondToError(log, error);
    } finally {
      releaseSlot();
    }
    if (response.ok) await call.settle?.(milliseconds(Math.max(0, atMost(MAX_SETTLE_WAIT))));
    return observer.addTo(response);
  };
}
