import { fieldsOf } from '../../core/unknown-value.ts';

/**
 * Routes report a failure by returning a Fetch API `Response`, and `fetch` resolves with one. Neither is a success.
 * It is recognized by its tag, because frameworks and polyfills bring their own class.
 *
 * @throws An ordinary, retryable error if `value` is a `Response` whose status is not 2xx.
 */
export function rejectErrorResponse(value: unknown, from: string): void {
  if (Object.prototype.toString.call(value) !== '[object Response]') return;
  const { ok, status } = fieldsOf(value);
  if (!ok)
    throw Object.assign(new Error(`${from} returned a Response with status ${status}`), { name: 'ErrorResponse' });
}
