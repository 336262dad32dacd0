import type { Work } from './handler.ts';

/** A global symbol, because `oncehook/postgres` bundles its own copy of this module. */
export const VERBATIM: unique symbol = /* @__PURE__ */ Symbol.for('oncehook.verbatim');

/**
 * Returns `text`, and allows its words in all this event's keys and names under `strictLevel: 2`, even if one is "null".
 * Text from the event, `work.get`, `work.query` or a step's result is already allowed, so use this for other text, such
 * as a SQL result, a decoded value or a message's group. A value that is not a string allows nothing.
 *
 * The level checks item keys, step and `alsoOnce` names, `order.resource` and `serialize` keys.
 *
 * @example const Key = { id: `USER#${verbatim(work, profile.login)}` };
 */
export function verbatim(work: Pick<Work, 'attempt'>, text: string): string {
  if (typeof text === 'string') Reflect.get(work, VERBATIM)?.(text);
  return text;
}
