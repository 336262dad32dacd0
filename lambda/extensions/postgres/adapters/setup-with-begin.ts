/**
 * Sends a transaction's `SET LOCAL` statements in the same round trip as the library's `BEGIN`, as `fromPg` does. A
 * library cannot send several statements at once, but the `pg` connection beneath it can.
 */

import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { ownScope, type Scope } from '../transaction/scope.ts';

/**
 * Whether a setup statement can be sent together with `BEGIN`. The isolation level cannot, because a library may set
 * its own level after `BEGIN`, and Oncehook's must come later.
 */
const isSetting = (statement: string): boolean => statement.startsWith('set local ');

/**
 * Makes the `SET LOCAL` statements of `setup` available to the connection that the library is about to take.
 *
 * @returns a function that lists the statements still to be run after `BEGIN`. That is all of `setup`, unless a pool
 * wrapped by `watchPool` has sent the settings together with `BEGIN`.
 */
export function offerSetup(setup: readonly string[]): () => readonly string[] {
  const scope = ownScope();
  let remaining = setup;
  if (scope !== undefined) {
    scope.takeSettings = () => {
      remaining = setup.filter((statement) => !isSetting(statement));
      return setup.filter(isSetting);
    };
  }
  return () => remaining;
}

/**
 * Appends the settings from `offerSetup` to the connection's next query, if that query is a plain `BEGIN`.
 *
 * @returns a function that undoes this, for a connection that is released without a query.
 */
export function extendBegin(client: object, scope: Scope): () => void {
  const { takeSettings } = scope;
  const query = memberAt(client, 'query');
  if (takeSettings === undefined || typeof query !== 'function') return () => {};
  const isOwn = Object.hasOwn(client, 'query');
  const restore = (): void => {
    if (memberAt(client, 'query') !== extended) return;
    if (isOwn) Reflect.set(client, 'query', query);
    else Reflect.deleteProperty(client, 'query');
  };
  const extended = (config: unknown, ...rest: unknown[]): unknown => {
    restore();
    const begin = String(memberAt(config, 'text') ?? config);
    if (begin.toLowerCase() !== 'begin') return query.call(client, config, ...rest);
    const text = [begin, ...takeSettings()].join('; ');
    const sent = query.call(client, typeof config === 'string' ? text : { ...fieldsOf(config), text }, ...rest);
    return Promise.resolve(sent).catch((error) => {
      // Close the connection. After this error the library assumes that no transaction has begun, and would return the
      // connection to the pool inside an aborted transaction.
      scope.disconnect?.();
      throw error;
    });
  };
  Reflect.set(client, 'query', extended);
  return restore;
}
