/**
 * Sends a postgres.js query somewhere other than where it was created. A query is a lazy promise: when it is awaited, it
 * passes itself to its private `handler`, and the connection later calls its `resolve` or `reject`. Versions 3 and 4
 * both work this way.
 */

import { chunksOf } from '../../../core/chunks.ts';
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';

/** Receives a query when it is awaited. */
export type QueryHandler = (query: PendingQuery) => void;

/** The private members of a postgres.js query that Oncehook uses. */
export interface PendingQuery extends Promise<unknown> {
  handler: QueryHandler;
  strings: readonly string[];
  readonly args: readonly unknown[];
  resolve(result: unknown): void;
  reject(error: unknown): void;
  active: boolean;
  readonly cancelled?: unknown;
  cursorFn?: ((rows: readonly unknown[]) => unknown) | undefined;
  readonly cursorRows?: number;
  /** postgres.js 4 can combine several queries into one batch. On such a batch, these are its queries. */
  readonly parts?: readonly PendingQuery[];
  /** In version 4, lets a reserved connection send its next query. */
  readonly onwrite?: () => void;
  /** In version 4, the connection on which the query was sent. */
  readonly connection?: { destroy(): void };
}

/** The members of postgres.js's `sql` function that Oncehook uses. */
export interface Sql {
  (...args: unknown[]): unknown;
  unsafe(text: string, ...rest: unknown[]): PendingQuery;
  begin(...args: unknown[]): Promise<unknown>;
  reserve(): Promise<Sql & { release(): void }>;
  readonly options: { readonly max: number };
  /** What a cursor's callback returns to stop it. */
  readonly CLOSE: unknown;
}

/** Whether `client` is a postgres.js pool, and not one of its transactions or reserved connections. */
export const isPostgresJs = (client: unknown): client is Sql =>
  typeof client === 'function' && ['unsafe', 'begin', 'options', 'CLOSE'].every((member) => member in client);

/** Whether the pool is of version 4 or later, which has its own connection pool and more transaction methods. */
export const isVersion4 = (pool: Sql): boolean => 'stats' in pool;

/** The handler that sends queries on a pool, transaction or reserved connection. */
export const handlerOf = (sql: Sql): QueryHandler => sql.unsafe('').handler;

/** Returns a query's SQL with its fragments. Every value becomes `$1`. */
export function textOf(part: unknown): string {
  const { parts, strings, args, items, separator, value } = fieldsOf(part);
  if (Array.isArray(part)) return part[0] instanceof Promise ? part.map(textOf).join(' ') : '$1';
  if (part instanceof Promise && Array.isArray(strings)) {
    if (Array.isArray(parts)) return parts.map(textOf).join('; ');
    return strings.reduce((text, next, n) => `${text}${textOf(memberAt(args, n - 1))}${next}`);
  }
  if (separator instanceof Promise && Array.isArray(items)) return items.map(textOf).join(` ${textOf(separator)} `);
  // An identifier has no `type`, unlike a parameter, and a `then` that throws, unlike the user's own objects.
  const isIdentifier = typeof memberAt(part, 'then') === 'function' && !('type' in fieldsOf(part));
  return isIdentifier && typeof value === 'string' ? value : '$1';
}

/**
 * Sends a query and returns its result, but leaves the query itself pending. Its caller must not see an error before
 * the savepoint has been rolled back.
 *
 * A cursor is read to its end, because an open cursor would block the queries that its reader sends.
 */
export function execute(query: PendingQuery, handler: QueryHandler): Promise<unknown> {
  // Version 3 would never settle a query that was canceled while it waited.
  if (query.cancelled === true) {
    return Promise.reject(Object.assign(new Error('canceling statement due to user request'), { code: '57014' }));
  }
  const { resolve, reject, cursorFn } = query;
  return new Promise((onResult, onError) => {
    Object.assign(query, { resolve: onResult, reject: onError, cursorFn: undefined, executed: true });
    handler(query);
  }).finally(() => {
    Object.assign(query, { resolve, reject, cursorFn });
    query.onwrite?.();
  });
}

/** Settles a query with the result of {@link execute}. A cursor first gets its rows, in batches of the size that it asked for. */
export async function settle(pool: Sql, query: PendingQuery, send: () => Promise<unknown>): Promise<void> {
  const { reject } = query;
  try {
    const result = await send();
    const rows = Array.isArray(result) && query.cursorFn !== undefined ? result : [];
    for (const chunk of chunksOf(rows, query.cursorRows || rows.length)) {
      query.active = true;
      if ((await query.cursorFn?.(chunk)) === pool.CLOSE) break;
    }
    query.resolve(result);
  } catch (error) {
    // If the connection was lost, `execute` may not have restored `reject`.
    reject.call(query, error);
  }
}
