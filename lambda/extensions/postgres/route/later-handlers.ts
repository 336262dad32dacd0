/**
 * Reports the errors of code whose result `db.nodeRoute` does not receive: Express handlers behind a router or `next()`,
 * handlers that respond first, and NestJS controllers behind an interceptor.
 *
 * Such an error rolls the event back, even if middleware turns it into a 2xx. After the response it can come too late
 * for that, and raises a warning. The commit never waits for this code. Only the response does, briefly, so that the
 * warning can reach the event.
 */
import { describeFailure } from '../../../core/failure.ts';
import type { DurationMs } from '../../../core/time.ts';
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { isFirstWatch } from '../adapters/intercept.ts';
import type { Warn } from '../transaction/warnings.ts';

const STILL_RUNNING =
  'A handler was still running after it had responded and its writes so far had committed. Respond only when the work is done.';

/** Observes the handlers of one request. */
export interface LaterHandlers {
  /** Whether any of them has returned a promise. */
  readonly hasPromises: boolean;
  /** The first error of any of them. */
  readonly failure: { readonly error: unknown } | undefined;
  /** Observes what a handler returned. Returns a value that settles in the same way. */
  follow(returned: unknown): unknown;
  /** Records an error. It is reported once the response is known to be a 2xx. */
  onError(error: unknown): void;
  /** Call when a 2xx response is about to commit. */
  onSuccess(): void;
  /**
   * Waits at most `limit` for the handlers' promises or the first error.
   *
   * @param isBlind Whether work without a promise is running, so that only an error can end the wait early.
   */
  settle(limit: DurationMs, isBlind: boolean, onWait: () => void): Promise<void>;
}

/** @param key The event's inbox key, for the log. */
export function watchLaterHandlers(warn: Warn, key: string): LaterHandlers {
  const running = new Set<Promise<unknown>>();
  const failed = Promise.withResolvers<void>();
  let failure: { readonly error: unknown } | undefined;
  let isSuccess = false;
  let hasPromises = false;

  const report = (): void => {
    if (failure === undefined || !isSuccess) return;
    const { name, message } = describeFailure(failure.error, undefined);
    const consequence = `The event ${JSON.stringify(key)} is not retried, so the rest of its work may be missing.`;
    warn('handler-error', `A handler failed, but the response was a 2xx. ${consequence} ${name}: ${message}`);
  };
  const onError = (error: unknown): void => {
    failure ??= { error };
    failed.resolve();
    report();
  };
  return {
    get hasPromises() {
      return hasPromises;
    },
    get failure() {
      return failure;
    },
    onError,
    follow(returned) {
      if (!(returned instanceof Promise)) return returned;
      hasPromises = true;
      const settled: Promise<unknown> = returned.then(() => {}, onError).then(() => running.delete(settled));
      running.add(settled);
      // A new promise, so that a rejection which the framework ignores is still reported as unhandled.
      return returned.then();
    },
    onSuccess() {
      isSuccess = true;
      report();
    },
    async settle(limit, isBlind, onWait) {
      if (failure !== undefined || (running.size === 0 && !isBlind)) return;
      onWait();
      const overdue = Promise.withResolvers<void>();
      const timer = setTimeout(overdue.resolve, limit);
      await Promise.race([failed.promise, overdue.promise, ...(isBlind ? [] : [Promise.all(running)])]);
      clearTimeout(timer);
      if (failure === undefined && running.size > 0) warn('early-response', STILL_RUNNING);
    },
  };
}

/** Whether the argument of `next` is an error. */
export const isErrorSignal = (signal: unknown): boolean => Boolean(signal) && signal !== 'route' && signal !== 'router';

/** Global, because an application can load both packages that contain this module. */
const OBSERVER = Symbol.for('oncehook.layerObserver');

type Next = (signal?: unknown) => unknown;

/** Receives what the Express handlers of one request return and report. */
interface LayerObserver extends Pick<LaterHandlers, 'follow'> {
  /** @param passOn Gives the error to Express. */
  onError(error: unknown, passOn: () => void): void;
}

/**
 * Observes every Express handler that `req` reaches from now on. Express has no hook for that, so this wraps the method
 * by which its routers call a handler. Other requests pass through the wrapper unchanged.
 *
 * @param handler The wrapped handler, which may be a router from another copy of Express.
 * @returns Whether the application is an Express 4 or 5 application.
 */
export function observeExpress(req: object, handler: object, observer: LayerObserver): boolean {
  Reflect.set(req, OBSERVER, observer);
  wrapLayers(handler);
  // In Express 4, reading `router` throws.
  return wrapLayers(memberAt(req, 'app', '_router') ?? memberAt(req, 'app', 'router'));
}

function wrapLayers(router: unknown): boolean {
  const prototype: object = fieldsOf(memberAt(router, 'stack', '0', 'constructor', 'prototype'));
  const method = ['handleRequest', 'handle_request'].find((name) => name in prototype);
  if (method === undefined) return false;
  if (!isFirstWatch(prototype)) return true;
  const original = Reflect.get(prototype, method);
  return Reflect.set(prototype, method, function (this: { handle: Next }, req: object, res: object, next: Next) {
    const observer: LayerObserver | undefined = Reflect.get(req, OBSERVER);
    // A function with four parameters is error middleware, which Express skips here.
    if (observer === undefined || this.handle.length > 3) return original.call(this, req, res, next);
    const handle = (...args: unknown[]) => observer.follow(Reflect.apply(this.handle, undefined, args));
    const observedNext: Next = (signal) =>
      isErrorSignal(signal) ? observer.onError(signal, () => next(signal)) : next(signal);
    return original.call(Object.create(this, { handle: { value: handle } }), req, res, observedNext);
  });
}
