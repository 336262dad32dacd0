/**
 * `db.nodeRoute`: the wrapper for `(req, res)` handlers.
 *
 * Such a handler has no single result. It may respond and keep working, or return and respond later. So the transaction
 * commits only when the response has ended and the handler's promise has resolved, and rolls back at the first error.
 */
import { deferred } from '../../core/deferred.ts';
import { UserError } from '../../core/user-error.ts';
import type { Warn } from '../transaction/warnings.ts';
import type { RouteDeps } from './apply-once.ts';
import { type HeldResponse, holdResponse, sendResponse } from './held-response.ts';
import { onControllerStart } from './nest-interceptor.ts';
import { bodyOf } from './node-body.ts';
import { type Invocation, invocationOf } from './node-conventions.ts';
import { type RouteOptions, readRouteOptions } from './options.ts';
import { createProtocol } from './protocol.ts';

const NO_RESPONSE =
  'Oncehook db.nodeRoute: The handler returned without ending its response, so the transaction stayed open until the deadline and was rolled back. Send a response on every path, also for event types that the handler ignores.';

const UNOBSERVED_HANDLER =
  'The response came from a handler that was reached through next(). Its errors are not seen, so error middleware that responds with a 2xx commits part of the event. In Express, wrap that handler or its router. In NestJS, install nestInterceptor.';

/** Wraps a `(req, res, next?)` handler. It receives the framework's own `this`, request and response. */
export function createNodeRoute<This, Args extends unknown[]>(
  deps: RouteDeps,
  handler: (this: This, ...args: Args) => unknown,
  options: RouteOptions,
): (this: This, ...args: Args) => Promise<void> {
  if (typeof handler !== 'function') {
    throw new UserError('db.nodeRoute() takes a function: db.nodeRoute(handler, { secret })');
  }
  const protocol = createProtocol(deps, readRouteOptions(options, 'db.nodeRoute'));

  return async function (...args) {
    const invocation = invocationOf((...given) => Reflect.apply(handler, this, given), args);
    const { req, res } = invocation;
    const body = bodyOf(req, Object(args[0]));
    let run: HandlerRun | undefined;
    const outcome = await protocol({
      header: (name) => req.headers[name]?.toString(),
      readBody: body.read,
      isBodyConsumed: body.isConsumed,
      async run(warn) {
        body.handOver();
        run = startHandler(invocation, warn);
        return run.response;
      },
    });
    // Fastify sends the returned value. It is cast because every framework's types accept `Promise<void>`.
    if (outcome === 'direct') return invocation.callDirectly() as Promise<void>;
    if (run !== undefined) {
      if (run.isAwaitingResponse()) deps.log.error(NO_RESPONSE);
      return run.release(outcome);
    }
    closeIfUnread(invocation);
    return sendResponse(res, outcome);
  };
}

/** A running handler whose response is being kept in memory until the transaction ends. */
interface HandlerRun extends Pick<HeldResponse, 'release'> {
  /** Resolves when the transaction may end, and rejects with the handler's first error. */
  readonly response: Promise<Response>;
  /** Whether the handler has finished, but has not yet ended its response. */
  isAwaitingResponse(): boolean;
}

function startHandler({ res, callWrapped }: Invocation, warn: Warn): HandlerRun {
  const held = holdResponse(res);
  const result = deferred<Response>();
  let isDecided = false;
  let pendingCount = 0;
  // Set when the handler calls `next()` without responding, because the wrapper cannot see when later middleware
  // finishes. Cleared if `nestInterceptor` then reports a controller.
  let isUnobserved = false;

  /** Returns false if it is too late to roll back, in which case the framework must handle the error. */
  const fail = (error: unknown): boolean => {
    result.reject(error);
    const isInTime = !isDecided;
    isDecided = true;
    return isInTime;
  };
  const track = (work: Promise<void>): void => {
    pendingCount += 1;
    work
      .then(() => {
        pendingCount -= 1;
        if (pendingCount > 0) return;
        const response = held.take();
        if (isUnobserved && response.ok && !isDecided) warn('unobserved-handler', UNOBSERVED_HANDLER);
        result.resolve(response);
        isDecided = true;
      })
      .catch(fail);
  };
  track(held.ended);
  onControllerStart(res, (controller) => {
    isUnobserved = false;
    track(controller);
  });
  track(
    callWrapped(fail, () => {
      isUnobserved = !held.hasEnded;
    }),
  );

  return {
    response: result.promise,
    isAwaitingResponse: () => !isDecided && !held.hasEnded && pendingCount === 1,
    release(response) {
      isDecided = true;
      return held.release(response);
    },
  };
}

/**
 * Closes the connection if the body was only partly read. Node.js discards an unread body, but a partly read one would
 * block the connection's next request.
 */
function closeIfUnread({ req, res }: Invocation): void {
  if (req.readableDidRead && !req.complete && req.httpVersionMajor === 1 && !res.headersSent) {
    res.setHeader('connection', 'close');
  }
}
