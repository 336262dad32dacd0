/**
 * The part of `doctor --deep` that probes a forwarding URL. It sends no event, and does not change the route's cached
 * state.
 */
import { isDelivered, type PostResult } from '../../core/ports.ts';
import type { RouteCheckResult } from '../../core/self-test.ts';
import { type DurationMs, milliseconds, seconds } from '../../core/time.ts';
import { oneLine } from '../../core/user-error.ts';
import { isRejection, type RouteNames } from './explain-failure.ts';
import { probeFailureOf, sendProbe } from './probe.ts';
import { firewallOf, markOf } from './response-origin.ts';
import { type ForwardDeps, type ResolvedTarget, resolveTarget, type Target } from './target.ts';

/** Probes in progress, so that rules which share a route send one request. */
const probes = new Map<string, Promise<PostResult>>();

/** Never rejects. Without `exactlyOnce`, a problem is only a warning, because a plain route need not understand a probe. */
export async function checkRoute(
  deps: ForwardDeps,
  target: Target,
  limit: DurationMs,
  signal: AbortSignal,
): Promise<RouteCheckResult> {
  let resolved: ResolvedTarget;
  try {
    resolved = await resolveTarget(deps, target);
  } catch (error) {
    return { verdict: target.exactlyOnce ? 'fail' : 'warn', detail: oneLine(error) };
  }
  const { key, names } = resolved;
  const timeout = milliseconds(Math.min(seconds(target.timeoutSeconds), limit));
  const probe = probes.getOrInsertComputed(key, () =>
    sendProbe(deps, resolved, timeout, signal).finally(() => probes.delete(key)),
  );
  const response = await probe;

  const failure = probeFailureOf(response, names, false);
  if (failure === undefined) return describeWrapped(response, names, target.exactlyOnce);
  // Only an event shows whether a provider that has several formats sends JSON.
  if (target.provider.body !== 'json' && probeFailureOf(response, names, true) === undefined) {
    const detail = `db.route at ${names.host} accepted the secret, but a parser read the JSON probe first. Events will fail if they are JSON too. Its tables were not checked.`;
    return { verdict: 'warn', detail };
  }
  if (target.exactlyOnce) return { verdict: 'fail', detail: failure.message };
  return describePlain(response, names) ?? { verdict: 'warn', detail: failure.message };
}

function describeWrapped(response: PostResult, { host }: RouteNames, exactlyOnce: boolean): RouteCheckResult {
  const tables =
    markOf(response)?.kind === 'ready'
      ? 'Its tables are writable.'
      : 'Its tables were not checked, because it is busy.';
  const hint = exactlyOnce ? '' : " Set exactlyOnce: true, or any page's 2xx finishes an event.";
  return {
    verdict: exactlyOnce ? 'ok' : 'warn',
    detail: `db.route at ${host} accepted the secret. ${tables}${hint}`,
  };
}

/** Describes a probe response without the `oncehook-route` header, if a route without `db.route` may have sent it. */
function describePlain(response: PostResult, { host }: RouteNames): RouteCheckResult | undefined {
  if (response.kind === 'no-answer' || markOf(response) !== undefined || firewallOf(response) !== undefined)
    return undefined;
  const { status, headers } = response;
  const start = `${host} responded to an unsigned request with ${status}`;
  if (isDelivered(response)) {
    const detail = `${start}. It is a catch-all page, which would finish every event, or a route that does not verify signatures.`;
    return { verdict: 'warn', detail };
  }
  if (!isRejection(status)) return undefined;
  // A 400 with HTML is not treated as a login or firewall page, because Express sends any string as HTML.
  return status !== 400 && headers?.['content-type']?.includes('html') === true
    ? { verdict: 'warn', detail: `${start} and an HTML page. Check that no login or firewall blocks the route.` }
    : { verdict: 'ok', detail: `${start}, as a route that verifies signatures does. The secret was not checked.` };
}
