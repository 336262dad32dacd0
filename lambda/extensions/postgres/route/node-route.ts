/**
 * `db.nodeRoute`: the wrapper for `(req, res)` handlers.
 *
 * Such a handler has no single result. It may respond and keep working, or return and respond later. So the transaction
 * commits only when the response has ended and the handler's promise has resolved, and rolls back at the first error.
 */
import type { DurationMs } from '../../../core/time.ts';
import { fieldsOf } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { handlerScope } from '../transaction/scope.ts';
import type { Warn } from '../transaction/warnings.ts';
import type { RouteDeps } from './apply-once.ts';
import { type HeldResponse, holdResponse, sendResponse } from './held-response.ts';
import { observeExpress, watchLaterHandlers } from './later-handlers.ts';
import { observeController } from './nest-interceptor.ts';
import { bodyOf } from './node-body.ts';
import { type Invocation, invocationOf } from './node-conventions.ts';
import { type RouteOptions, readRouteOptions } from './options.ts';
import { createProtocol } from './protocol.ts';

const NO_RESPONSE =
  'Oncehook db.nodeRoute: The handler returned without ending its response, so the transaction stayed open until the deadline and was rolled back. Send a response on every path, also for event types that the handler ignores.';

const HIDDEN_ERROR =
  'Oncehook db.nodeRoute: A handler failed, but the response was a 2xx. The event was rolled back, and its retry repeats what the route did outside the transaction. If that error is no failure, catch it in the handler, or add handler-error to the ignoreWarnings of postgres().';

const UNOBSERVED_HANDLER =
  'A handler was reached through next(). Its errors may not roll the event back, so error middleware that responds with a 2xx can commit part of it. In Express, wrap that handler or its router. In NestJS, install nestInterceptor.';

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
    let returned: unknown;
    const invocation = invocationOf((...given) => (returned = Reflect.apply(handler, this, given)), args);
    const { req, res } = invocation;
    const body = bodyOf(req, fieldsOf(args[0]));
    let run: HandlerRun | undefined;
    const outcome = await protocol({
      header: (name) => req.headers[name]?.toString(),
      readBody: body.read,
      isBodyConsumed: body.isConsumed,
      async run(warn, key) {
        body.handOver();
        run = startHandler(deps, invocation, handler, warn, key);
        return run.response;
      },
      settle: async (limit) => run?.settle(limit, typeof args[2] === 'function' && !(returned instanceof Promise)),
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
  /**
   * Waits for work that continues after the commit.
   *
   * @param isCallbackStyle Whether the handler returned no promise, and so reports a failure only by calling `next`.
   */
  settle(limit: DurationMs, isCallbackStyle: boolean): Promise<void>;
}

function startHandler(
  { connection, log }: RouteDeps,
  { req, res, callWrapped }: Invocation,
  handler: object,
  warn: Warn,
  key: string,
): HandlerRun {
  const held = holdResponse(res);
  const later = watchLaterHandlers(warn, key);
  const result = Promise.withResolvers<Response>();
  const released = Promise.withResolvers<void>();
  const statements = handlerScope()?.statements;
  let isDecided = false;
  let pendingCount = 0;
  let statementsWhenDecided: number | undefined;
  // Set when the handler calls `next()`, unless it has responded and the errors of later handlers can be reported.
  // Cleared if `nestInterceptor` then reports a controller.
  let isUnobserved = false;

  const fail = (error: unknown): void => {
    result.reject(error);
    isDecided = true;
  };
  // The framework gets a late error only after the response, because it would close the connection.
  const reportLate = (error: unknown, passOn: () => void): void => {
    later.onError(error);
    void released.promise.then(passOn);
  };
  const track = (work: Promise<void>): void => {
    pendingCount += 1;
    work
      .then(() => {
        pendingCount -= 1;
        if (pendingCount > 0 || isDecided) return;
        const response = held.take();
        if (response.ok && later.failure !== undefined && !connection.ignoreWarnings.includes('handler-error')) {
          log.error(HIDDEN_ERROR);
          return fail(later.failure.error);
        }
        if (response.ok) later.onSuccess();
        if (response.ok && later.failure === undefined && isUnobserved) warn('unobserved-handler', UNOBSERVED_HANDLER);
        statementsWhenDecided = statements?.progress().settled;
        result.resolve(response);
        isDecided = true;
      })
      .catch(fail);
  };
  track(held.ended);
  observeController(res, later, (controller) => {
    isUnobserved = false;
    track(controller);
  });
  const isExpress = observeExpress(req, handler, {
    follow: later.follow,
    onError(error, passOn) {
      if (isDecided) return reportLate(error, passOn);
      later.onError(error);
      passOn();
    },
  });
  track(
    callWrapped({
      onError: (error, passOn) => (isDecided ? reportLate(error, passOn) : fail(error)),
      onNext() {
        isUnobserved = !(isExpress && held.hasEnded);
      },
    }),
  );

  return {
    response: result.promise,
    isAwaitingResponse: () => !isDecided && !held.hasEnded && pendingCount === 1,
    settle(limit, isCallbackStyle) {
      const keptWorking = statements?.progress().settled !== statementsWhenDecided;
      return later.settle(limit, keptWorking && isCallbackStyle && !later.hasPromises, held.simulateFinish);
    },
    release(response) {
      isDecided = true;
      return held.release(response).finally(released.resolve);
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
