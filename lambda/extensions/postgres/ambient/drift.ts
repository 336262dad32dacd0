/**
 * Warns when a nested transaction, which is only a savepoint, behaves differently from the real transaction that it
 * replaces.
 */
import { localSettingsOf, statementsOf } from '../transaction/sql-text.ts';

/** The parts of a transaction level that decide how long a setting lasts. */
interface Level {
  readonly parent: Level | undefined;
  readonly isRolledBack: boolean;
}

/** The log messages of the `changed-semantics` warning. */
export const DRIFT = {
  admitted:
    "A query had to run inside another part of the route's nested transaction, whose row locks did not stop it. Finish the query before that transaction, or run it on the transaction's own client.",
  undone:
    "A nested transaction rolled back a write that its callback made through the shared client, which on a pool would have survived. Use the transaction's own client, or outsideTransaction().",
  setting:
    "A local setting outlived its nested transaction and applied to a later query, because it lasts until the event's transaction ends. Set it in every transaction, or run the other queries first.",
  listen:
    "LISTEN ran in the event's transaction, so its client receives no notifications. Start the listener at import, or in outsideTransaction().",
};

/**
 * Tracks the local settings of one transaction. Returns a function to call before each query, which returns a log
 * message if the query behaves differently than it would on a pool.
 */
export function watchDrift(): (level: Level, sql: string, isAlone: boolean) => string | undefined {
  // `owner` is the level that made the setting. It is absent for a query that, on a pool, would have been its own
  // transaction.
  const settings: { readonly name: string; readonly owner: Level | undefined }[] = [];
  return (level, sql, isAlone) => {
    // Refusing LISTEN would fail every event of a route that starts its listener on first use.
    if (statementsOf(sql).some((statement) => /^listen\b/.test(statement))) return DRIFT.listen;
    const names = localSettingsOf(sql);
    for (const name of names) settings.push({ name, owner: isAlone ? undefined : level });
    if (names.length > 0) return undefined;
    const inForce = new Map(settings.filter(({ owner }) => !isUndone(owner)).map(({ name, owner }) => [name, owner]));
    const isExpected = (owner: Level | undefined): boolean => {
      if (owner === undefined) return false;
      // On a pool, the outermost nested level would be a real transaction, and deeper levels its savepoints. A setting
      // lasts for that whole transaction, so it is expected in any query under the same outermost level.
      return owner.parent === undefined || (!isAlone && outermost(owner) === outermost(level));
    };
    return [...inForce.values()].every(isExpected) ? undefined : DRIFT.setting;
  };
}

const isUndone = (level: Level | undefined): boolean =>
  level !== undefined && (level.isRolledBack || isUndone(level.parent));

const outermost = (level: Level): Level => (level.parent?.parent === undefined ? level : outermost(level.parent));
