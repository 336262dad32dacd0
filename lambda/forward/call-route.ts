import { type CircuitBreaker, createCircuitBreaker } from '../core/circuit-breaker.ts';
import { RECORD_LIFE } from '../core/forward/record-life.ts';
import type { Clock, HttpPost } from '../core/ports.ts';
import { between, milliseconds, plus, seconds, toEpochSeconds } from '../core/time.ts';
import type { Run, RunResult } from '../process/store.ts';
import { retrySoon } from '../process/verdict.ts';
import type { Scheme } from '../providers/engine/scheme.ts';
import { decodeSecret } from '../providers/engine/secret-key.ts';
import { buildRequest, type Route } from './build-request.ts';
import { parseDestination } from './destination.ts';
import { forwardFailed } from './explain-failure.ts';
import type { ForwardSettings } from './options.ts';
import { mayStillRun, verdictOf } from './response-verdict.ts';

/** The adapters that forwarding needs besides those of the attempt. */
export interface ForwardDeps {
  readonly post: HttpPost;
  readonly secret: (key: string) => Promise<string>;
  /** For signed times, which the route compares with its own clock. A test receiver's clock skips ahead. */
  readonly wallClock: Pick<Clock, 'now'>;
}

/** Where and how one rule forwards its events. */
export interface Target extends ForwardSettings {
  readonly url: string | (() => string | undefined);
  readonly scheme: Scheme;
}

/** Allows one retransmitted SYN. */
const CONNECT_SECONDS = 3;

/** Long enough to move a backlog out of the way, and short enough not to outlast a restart by much. */
const SKIP_SECONDS = 10;

/** Reserved at the end of the invocation for recording the result. */
const FINISH_SECONDS = 1;

/** By URL, so that rules which share a route share its state. */
const breakers = new Map<string, CircuitBreaker<unknown>>();

/** Posts the event once, unless its URL has just failed. @throws If the URL or a secret is unusable. */
export async function callRoute(deps: ForwardDeps, target: Target, run: Run): Promise<RunResult> {
  const {
    claim,
    invocation,
    deps: { clock, chance },
  } = run;
  const url = (typeof target.url === 'function' ? target.url() : target.url) ?? '';
  const { href, host } = parseDestination(url, target.allowPrivateNetwork);
  const breaker = breakers.get(href) ?? createCircuitBreaker<unknown>(seconds(SKIP_SECONDS));
  breakers.set(href, breaker);
  const skipped = breaker.check(clock.now());
  if (skipped !== undefined) return { verdict: { kind: 'unavailable', error: skipped.cause } };

  const route = { ...target, url, ...(await readSecrets(deps, target)) };
  await run.recorded;
  const timeLeft = between(clock.now(), invocation.endsAt) - seconds(FINISH_SECONDS);
  // A worker that resumes after its lease must not call the route: another may have finished the event.
  if (timeLeft <= 0) return { verdict: retrySoon('TooLittleTime', 'Too little time was left to forward the event.') };
  const timeout = milliseconds(Math.min(seconds(target.timeoutSeconds), timeLeft));
  const now = deps.wallClock.now();
  const attempt = {
    key: claim.event.key,
    generation: claim.generation,
    lock: claim.lock,
    deadline: plus(now, timeout),
    recordExpiresAt: toEpochSeconds(plus(now, RECORD_LIFE)),
  };
  const response = await deps.post({
    ...(await buildRequest(route, claim.event, attempt, now)),
    url: href,
    timeout,
    connectTimeout: seconds(CONNECT_SECONDS),
    wantsDetails: true,
    signal: invocation.signal,
  });
  const verdict = verdictOf(response, {
    host,
    secret: target.secret,
    now: deps.wallClock.now(),
    random: chance.random(),
  });
  // A reset connection fails fast and can be specific to one request, so it does not affect other events.
  const isDown = response.kind === 'no-answer' && (response.isUnsent === true || response.reason !== 'ECONNRESET');
  if (isDown && 'error' in verdict) breaker.trip(clock.now(), verdict.error);
  return { verdict, leavesLock: mayStillRun(response) };
}

async function readSecrets(deps: ForwardDeps, target: Target): Promise<Pick<Route, 'secret' | 'headers'>> {
  // A secret that was stored from a file usually ends in a newline.
  const read = async (key: string): Promise<string> => {
    try {
      return (await deps.secret(key)).replace(/\r?\n$/, '');
    } catch (cause) {
      throw Object.assign(forwardFailed(`Cannot read the secret "${key}". Check that it exists and has a value.`), {
        cause,
      });
    }
  };
  const [secret, headers] = await Promise.all([
    read(target.secret),
    Promise.all(
      Object.entries(target.headers).map(async ([name, value]) => [
        name,
        typeof value === 'string' ? value : await read(value.secret),
      ]),
    ),
  ]);
  if (decodeSecret(target.scheme.secret, secret) !== undefined) return { secret, headers: Object.fromEntries(headers) };
  throw forwardFailed(
    `The secret "${target.secret}" is empty or not ${target.scheme.secret.encoding}. Set it to the value that the route verifies with.`,
  );
}
