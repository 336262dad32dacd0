/**
 * `db.route`: applies a forwarded event once, in the application's own process.
 *
 * The SQL record is the only authority, because the application cannot read the inbox. It commits with the route's
 * writes, so a crash before COMMIT leaves neither, and a request that is repeated after COMMIT finds it. A concurrent
 * request for the event waits on the insert. The epoch stops a request that was delayed until its lock had passed to
 * another event, and the deadline stops one that could outlive its record.
 */
import { CLOCK_SKEW, type ForwardedAttempt, verifyForwardHeader } from '../../core/forward/forward-header.ts';
import { epochMs, plus, toEpochSeconds } from '../../core/time.ts';
import { UserError } from '../../core/user-error.ts';
import { LATE_QUERY_WARNING } from '../transaction/body.ts';
import { type OpenTransaction, type TransactionDeps, transact } from '../transaction/retry.ts';
import { PRUNE_BATCH } from '../transaction/tables.ts';
import { type RouteOptions, readRouteOptions } from './options.ts';
import { misconfigured, type RouteLog, respond, respondToError } from './responses.ts';

/** What a route needs from its process. */
export interface RouteDeps extends TransactionDeps {
  readonly log: RouteLog;
}

/** Identifies the records that routes may prune. It is a valid output for a SQL handler that takes over the rule. */
const ROUTE_OUTPUT = '{"messages":[],"route":1}';

/** Well below a batch, so that pruning outpaces inserts although some transactions roll back. */
const REQUESTS_PER_PRUNE = 10;

const RUNNING: unique symbol = Symbol.for('oncehook.runningRoutes');

/** Global, because Next.js loads this module once for each route. */
function running(): { count: number } {
  const holder: typeof globalThis & { [RUNNING]?: { count: number } } = globalThis;
  holder[RUNNING] ??= { count: 0 };
  return holder[RUNNING];
}

/** Some Node.js releases cancel a body when its clone is collected: https://github.com/nodejs/undici/issues/4150 */
const clones = new WeakMap<Request, unknown>();

/** Reads the body and leaves it for the route. */
async function peekBody(request: Request): Promise<Uint8Array> {
  if (request.bodyUsed) return new Uint8Array();
  const clone = request.clone();
  clones.set(request, clone);
  return new Uint8Array(await clone.arrayBuffer());
}

/** Wraps a Fetch API handler. It receives the framework's own request object and other arguments. */
export function createRoute<Incoming extends Request, Rest extends unknown[]>(
  deps: RouteDeps,
  handler: (request: Incoming, ...rest: Rest) => Response | Promise<Response>,
  options: RouteOptions,
): (request: Incoming, ...rest: Rest) => Promise<Response> {
  if (typeof handler !== 'function') throw new UserError('db.route() takes a function: db.route(handler, { secret })');
  const { secret, allowDirect, maxConcurrency } = readRouteOptions(options);
  const { log, clock } = deps;
  let transactions = 0;
  let hasLateQueries = false;
  const onOutsideQuery = (warning: string): void => {
    // Work after the response is often deliberate, so it is not logged for every event.
    if (warning === LATE_QUERY_WARNING && hasLateQueries) return;
    hasLateQueries ||= warning === LATE_QUERY_WARNING;
    log.warn(`Oncehook db.route: ${warning}`);
  };

  return async (request, ...rest) => {
    if (typeof request?.clone !== 'function') {
      throw new UserError(
        'The first argument of a db.route handler must be a Fetch API Request, such as c.req.raw in Hono.',
      );
    }
    if (secret.length === 0) return misconfigured(log, 'no-secret');
    const verdict = await verifyForwardHeader(
      { header: (name) => request.headers.get(name), readBody: () => peekBody(request) },
      secret,
      clock.now(),
    );
    if (verdict.kind === 'rejected') {
      if (verdict.reason === 'altered' && request.bodyUsed) return misconfigured(log, 'body-consumed');
      if (verdict.reason !== 'missing' || !allowDirect) return respond(verdict);
      log.warn(
        'Oncehook db.route: a direct request is running without deduplication. Remove allowDirect after the cutover.',
      );
      return handler(request, ...rest);
    }

    if (running().count >= maxConcurrency) return respond({ kind: 'busy' });
    running().count += 1;
    const shouldPrune = transactions % REQUESTS_PER_PRUNE === 0;
    transactions += 1;
    try {
      const run = async () => handler(request, ...rest);
      return await applyOnce({ ...deps, onOutsideQuery }, verdict.attempt, shouldPrune, run);
    } catch (error) {
      return error instanceof Response && !error.ok
        ? respond({ kind: 'rolled-back' }, error)
        : respondToError(log, error);
    } finally {
      running().count -= 1;
    }
  };
}

/** @throws the route's response if it is not a 2xx, which stops the route's remaining queries like any other error. */
function applyOnce(
  deps: RouteDeps,
  attempt: ForwardedAttempt,
  shouldPrune: boolean,
  run: () => Promise<Response>,
): Promise<Response> {
  let hasRun = false;
  return transact(deps, plus(attempt.deadline, CLOCK_SKEW), async (transaction) => {
    // The route has consumed its request, so after a deadlock or serialization failure it needs a new one.
    const refusal = hasRun ? respond({ kind: 'busy' }) : await admit(deps, transaction, attempt, shouldPrune);
    if (refusal !== undefined) return { end: 'rollback', value: refusal };
    hasRun = true;
    const response = await transaction.runHandler(async () => {
      const returned = await run().catch(acceptThrownResponse);
      if (typeof returned?.ok !== 'boolean') throw new UserError('The route must return a Response.');
      if (!returned.ok) throw respond({ kind: 'rolled-back' }, returned);
      return respond({ kind: 'applied' }, returned);
    });
    if (await transaction.store.completeRecord(attempt, ROUTE_OUTPUT)) return { end: 'commit', value: response };
    return { end: 'rollback', value: misconfigured(deps.log, 'incomplete-record') };
  });
}

/** Remix sends a thrown response like a returned one. One with a URL came from `fetch`, and reports a failed call. */
function acceptThrownResponse(thrown: unknown): Response {
  if (thrown instanceof Response && !thrown.url) return thrown;
  throw thrown;
}

/** Inserts the record and advances the epoch. Returns a response if the route must not run. */
async function admit(
  { log, clock }: RouteDeps,
  { store, isAmbient }: OpenTransaction,
  attempt: ForwardedAttempt,
  shouldPrune: boolean,
): Promise<Response | undefined> {
  if (!isAmbient) return misconfigured(log, 'not-ambient');
  const prune = {
    output: ROUTE_OUTPUT,
    expiredBy: toEpochSeconds(epochMs(clock.now() - CLOCK_SKEW)),
    limit: PRUNE_BATCH,
  };
  const record = await store.insertRecord(attempt, attempt.recordExpiresAt, shouldPrune ? prune : undefined);
  if (record !== undefined) {
    if (record.generation > attempt.generation) return misconfigured(log, 'newer-record');
    return record.output === undefined ? misconfigured(log, 'incomplete-record') : respond({ kind: 'already-applied' });
  }
  const epoch = attempt.lock && (await store.advanceEpoch(attempt.lock.key, attempt.lock.epoch));
  return epoch === undefined ? undefined : respond({ kind: 'lower-epoch', epoch });
}
