import { fieldsOf } from '../../core/unknown-value.ts';

/** Whether a value is a `Response` that is not 2xx. The tag is used, because frameworks and polyfills bring their own class. */
export const isErrorResponse = (value: unknown): boolean =>
  Object.prototype.toString.call(value) === '[object Response]' && !fieldsOf(value)['ok'];

/**
 * Routes report a failure by returning a Fetch API `Response`, and `fetch` resolves with one. Neither is a success.
 *
 * @throws An ordinary, retryable error if `value` is a `Response` whose status is not 2xx.
 */
export function rejectErrorResponse(value: unknown, from: string): void {
  if (!isErrorResponse(value)) return;
  const { status } = fieldsOf(value);
  throw Object.assign(new Error(`${from} returned a Response with status ${status}`), { name: 'ErrorResponse' });
}
