/**
 * NestJS hides its controllers from middleware: `next()` returns no promise, and an exception filter can turn an error
 * into a 2xx. An interceptor sees both, but runs after the guards, where a signature check would reject every probe.
 * So `db.nodeRoute` runs as middleware, and this interceptor reports the controller's progress to it.
 */
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { intercept, isFirstWatch } from '../adapters/intercept.ts';
import { handlerScope } from '../transaction/scope.ts';
import type { LaterHandlers } from './later-handlers.ts';

/** Global, because an application can load both packages that contain this module. */
const TRACK = Symbol.for('oncehook.trackController');
const LATER = Symbol.for('oncehook.laterHandlers');

/**
 * If {@link nestInterceptor} is installed, passes `track` a promise for the controller that handles `res`, and `later`
 * the controller method's own result, which inner interceptors can hide.
 */
export function observeController(res: object, later: LaterHandlers, track: (controller: Promise<void>) => void): void {
  Reflect.set(res, TRACK, track);
  Reflect.set(fieldsOf(handlerScope()), LATER, later);
}

/** NestJS calls a controller's method through the method's `apply` property, after every interceptor. */
function observeMethod(method: unknown): void {
  if (typeof method !== 'function' || !isFirstWatch(method)) return;
  intercept(method, 'apply', (call) => {
    // Only `observeController` sets this member.
    const later = memberAt(handlerScope(), LATER) as LaterHandlers | undefined;
    try {
      return later === undefined ? call() : later.follow(call());
    } catch (error) {
      later?.onError(error);
      throw error;
    }
  });
}

interface Observer {
  next(value: unknown): void;
  error(error: unknown): void;
  complete(): void;
}

/** The part of an RxJS observable that the interceptor uses. */
interface Observable {
  subscribe(observer: Observer): { unsubscribe(): void };
}

/**
 * A NestJS interceptor for applications that use `db.nodeRoute` as middleware. It delays the commit until the controller
 * has finished, and rolls back if the controller throws, whatever an exception filter sends. Other requests are unaffected.
 *
 * @example
 * app.getHttpAdapter().getInstance().post('/api/stripe', db.nodeRoute((_req, _res, next) => next(), { secret }));
 * app.useGlobalInterceptors(nestInterceptor);
 */
export const nestInterceptor: {
  intercept<Result>(context: { getArgByIndex(index: number): unknown }, next: { handle(): Result }): Result;
} = {
  intercept(context, next) {
    const response = context.getArgByIndex(1);
    const track = memberAt(memberAt(response, 'raw') ?? response, TRACK);
    const result = next.handle();
    if (typeof track !== 'function') return result;
    if ('getHandler' in context && typeof context.getHandler === 'function') observeMethod(context.getHandler());

    // NestJS returns an RxJS observable, whose type this package cannot import.
    const source = result as Observable & object;
    const subscribe = (subscriber: Observer): (() => void) => {
      const controller = Promise.withResolvers<void>();
      let hasValue = false;
      track(controller.promise);
      const subscription = source.subscribe({
        next(value) {
          hasValue = true;
          subscriber.next(value);
        },
        error(error) {
          controller.reject(error);
          subscriber.error(error);
        },
        complete() {
          controller.resolve();
          subscriber.complete();
        },
      });
      return () => {
        // Runs on unsubscription, which can come early: another interceptor may take only the first value, or time out.
        if (hasValue) controller.resolve();
        else controller.reject(new Error('NestJS stopped waiting for the controller before it had finished.'));
        subscription.unsubscribe();
      };
    };
    // Build the observable with the application's own RxJS class, so that this package does not depend on RxJS.
    return Reflect.construct(source.constructor, [subscribe]);
  },
};
