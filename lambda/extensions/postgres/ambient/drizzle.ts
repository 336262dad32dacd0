import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { JOIN_REPLICAS } from '../adapters/drizzle.ts';
import { LEVEL } from '../adapters/postgres-js-redirect.ts';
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
import { detectReplicas, joinReplicas } from './drizzle-replicas.ts';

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
    /** Outside an event, the copy sends its queries through `session`. */
    const redirectFrom = (session: object): Drizzle =>
      redirect(
        db,
        // A query reads only the session of the database that it runs on.
        (query) => sendAmbient(current(), query, () => query.inside({ _: { session } } as Drizzle)),
        (run, config) =>
          dispatch(
            current(),
            (at) => runNested(at, run, config),
            () => db.transaction(run, config),
          ),
      );
    const wrapper = redirectFrom(db._.session);
    detectReplicas(wrapper, db);
    Reflect.defineProperty(wrapper, JOIN_REPLICAS, { value: (all: object) => joinReplicas(all, redirectFrom) });
    return wrapper;
  },
  bind,
};

function isDrizzle(db: object): boolean {
  return typeof memberAt(db, '_', 'session', 'prepareQuery') === 'function';
}

/** Returns the transaction object for a level. The errors of its queries are added to `errors`. */
function bind(context: Context<Drizzle>, errors: unknown[] = []): Drizzle {
  return redirect(
    context.transaction.tx,
    (query) =>
      sendBound(context, query).catch((error) => {
        errors.push(error);
        throw error;
      }),
    async (run) => runNested(resolveBound(context), run),
  );
}

const runNested = (context: Context<Drizzle>, run: (tx: unknown) => unknown, config = {}): Promise<unknown> =>
  nest(context, Object.values(config).join(), async (nested) => {
    const errors: unknown[] = [];
    const result = await run(bind(nested, errors));
    // postgres.js fails a transaction with the driver's error even if its callback has caught that error.
    const isPostgresJs = LEVEL in fieldsOf(memberAt(context.transaction.tx, '_', 'session', 'client'));
    if (isPostgresJs && errors.length > 0) throw memberAt(errors[0], 'cause') ?? errors[0];
    return result;
  });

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
