import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';

/** Wraps a method of one object, if it has that method. `call` runs the original with the same arguments. */
export function intercept<Result = unknown>(
  target: unknown,
  method: string,
  around: (call: () => Result, args: readonly unknown[]) => unknown,
): void {
  const original = memberAt(target, method);
  if (typeof original !== 'function') return;
  Reflect.set(fieldsOf(target), method, function (this: unknown, ...args: unknown[]) {
    return around(() => original.apply(this, args), args);
  });
}

const WATCHED = Symbol.for('oncehook.watched');

/**
 * Returns true only the first time that it is called for a client, so that each client is wrapped once. The check is
 * needed because a shared client is passed to its adapter again after every connection failure.
 */
export const isFirstWatch = (client: object): boolean =>
  !(WATCHED in client) && Reflect.defineProperty(client, WATCHED, { value: true });
