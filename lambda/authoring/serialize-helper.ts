/**
 * Keeps rule classes working that had a helper method named `serialize` before that name became the lock option. If a
 * class calls the method itself, it may be a helper or the option, so the event is locked only if the method returns a
 * valid lock key. An unnecessary lock changes no result.
 */
import { readLockKey } from '../core/inbox/lock.ts';

/** Whether the rule's class, or one that it extends, uses `this.<member>`. */
export function usesOwn(rule: object, member: 'serialize' | 'rateLimit'): boolean {
  const prototype: object | null = Object.getPrototypeOf(rule);
  if (prototype === null) return false;
  return new RegExp(`\\bthis\\.${member}\\b`).test(String(prototype.constructor)) || usesOwn(prototype, member);
}

/** Wraps a method so that an error or an invalid key means no lock, instead of parking the event. */
export const keyIfAny =
  (serialize: (event: unknown) => unknown) =>
  (event: unknown): unknown => {
    try {
      const key = serialize(event);
      readLockKey(() => key, event);
      return key;
    } catch {
      return undefined;
    }
  };
