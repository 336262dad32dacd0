import { UserError } from '../../core/user-error.ts';
import { memberAt } from '../adapters/intercept.ts';
import {
  type Context,
  dispatch,
  type Library,
  nest,
  type Query,
  resolveBound,
  sendAmbient,
  sendBound,
} from './context.ts';

type Execute = (...args: unknown[]) => Promise<unknown>;
type Prepared = Readonly<Record<'execute' | 'all', Execute>> & { readonly joinsNotNullableMap?: unknown };
type Transaction = (run: (tx: unknown) => unknown, config?: object) => Promise<unknown>;

interface Drizzle {
  readonly _: { readonly session: { prepareQuery(query: { readonly sql: string }, ...rest: unknown[]): Prepared } };
  readonly query: Readonly<Record<string, object>>;
  readonly transaction: Transaction;
}

/** Ambient support for a Drizzle database. */
export const DRIZZLE: Library<Drizzle, Drizzle> = {
  name: 'Drizzle',
  isClient: isDrizzle,
  isTransaction: isDrizzle,
  wrap(db, current) {
    // The methods of a `withReplicas` database are closures over the unwrapped databases, so they cannot be redirected.
    if ('$primary' in db) throw new UserError('Wrap the primary database: withReplicas(ambient(primary), replicas).');
    // postgres.js rolls back after any failed query, even one undone by a savepoint. In version 3, a lost connection
    // also crashes the process.
    if (Reflect.get(db._.session.constructor, Symbol.for('drizzle:entityKind')) === 'PostgresJsSession') {
      throw new UserError('ambient() does not support postgres.js. Use drizzle-orm/node-postgres with a pg Pool.');
    }
    return redirect(
      db,
      (query) => sendAmbient(current(), query, () => query.inside(db)),
      (run, config) =>
        dispatch(
          current(),
          (at) => runNested(at, run, config),
          () => db.transaction(run, config),
        ),
    );
  },
  bind,
};

function isDrizzle(db: object): boolean {
  return typeof memberAt(db, '_', 'session', 'prepareQuery') === 'function';
}

function bind(context: Context<Drizzle>): Drizzle {
  return redirect(
    context.transaction.tx,
    (query) => sendBound(context, query),
    async (run) => runNested(resolveBound(context), run),
  );
}

const runNested = (context: Context<Drizzle>, run: (tx: unknown) => unknown, config = {}): Promise<unknown> =>
  nest(context, Object.values(config).join(), (nested) => run(bind(nested)));

const copy = <T extends object>(original: T, members: object): T =>
  Object.assign(Object.create(Object.getPrototypeOf(original)), original, members);

/**
 * Copies `db` with a session that routes each query when it executes. Builders and prepared statements keep their
 * session, so they are routed too.
 */
function redirect(
  db: Drizzle,
  send: (query: Query<Drizzle, unknown>) => Promise<unknown>,
  transaction: Transaction,
): Drizzle {
  const prepareQuery: Drizzle['_']['session']['prepareQuery'] = (...definition) => {
    const redirected =
      (method: 'execute' | 'all'): Execute =>
      (...args) =>
        send({
          sql: definition[0].sql,
          inside(target) {
            // Drizzle's query builders set these properties on a query after they have prepared it.
            const settings = {
              joinsNotNullableMap: prepared.joinsNotNullableMap,
              authToken: memberAt(prepared, 'authToken'),
            };
            return Object.assign(target._.session.prepareQuery(...definition), settings)[method](...args);
          },
        });
    const prepared: Prepared = db._.session.prepareQuery(...definition);
    return Object.assign(prepared, { execute: redirected('execute'), all: redirected('all') });
  };
  const session = copy(db._.session, { prepareQuery, transaction });
  const tables = Object.entries(db.query).map(([name, builder]) => [name, copy(builder, { session })]);
  return copy(db, { session, transaction, _: { ...db._, session }, query: Object.fromEntries(tables) });
}
