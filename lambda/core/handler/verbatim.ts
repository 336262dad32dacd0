import type { Work } from './handler.ts';

/** A global symbol, because `oncehook/postgres` bundles its own copy of this module. */
export const VERBATIM: unique symbol = /* @__PURE__ */ Symbol.for('oncehook.verbatim');

/**
 * Returns `text`, and allows its words in all this event's keys and names, even if one is "null".
 * A whole string from the event, `work.get`, `work.query` or a step's result is already allowed, although in an `alsoOnce`
 * name only for "null". So use this for other text, such as a part of a string, a SQL result, a decoded value or a
 * message's group. A value that is not a string allows nothing.
 *
 * Without it, an event is parked if an item's key, or the name of a step or of `alsoOnce`, contains `undefined`, `null`,
 * `NaN` or `[object …]`.
 *
 * @example const Key = { id: `USER#${verbatim(work, profile.login)}` };
 */
export function verbatim(work: Pick<Work, 'attempt'>, text: string): string {
  if (typeof text === 'string') Reflect.get(work, VERBATIM)?.(text);
  return text;
}
