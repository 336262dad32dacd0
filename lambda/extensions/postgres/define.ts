import { systemChance, systemClock } from '../../adapters/system.ts';
import {
  type ConsumedMessage,
  type Consumer,
  type ConsumerOptions,
  onceConsumer,
} from '../../authoring/once-consumer.ts';
import type { Handler, HandlerAnswer, JsonValue, WebhookEvent } from '../../core/handler/handler.ts';
import { Permanent } from '../../core/handler/handler-errors.ts';
import type { ConsumedPayloads } from '../../core/handler/topics.ts';
import { anyThat, choiceOf, optional, readOptions, textOf, withDefault } from '../../core/options.ts';
import { UserError } from '../../core/user-error.ts';
import { createHealthCheck } from './handler/health.ts';
import { createPostgresStore } from './handler/postgres-store.ts';
import { createPrune } from './handler/prune.ts';
import type { Phases } from './handler/run-handler.ts';
import type { SqlConsumerWork, SqlPhases, SqlWork } from './handler/types.ts';
import { createNodeRoute } from './route/node-route.ts';
import type { RouteOptions } from './route/options.ts';
import { createRoute } from './route/route.ts';
import { isTopicMap, type SqlTopics } from './topic-consumer.ts';
import { createConnection } from './transaction/connection.ts';
import type { Database } from './transaction/database.ts';
import { DEFAULT_SCHEMA } from './transaction/schema.ts';
import { SQL_WARNINGS, type SqlWarning } from './transaction/warnings.ts';

/** Options of {@link postgres}. */
export interface PostgresOptions {
  /**
   * The PostgreSQL schema of Oncehook's tables. Receivers that share a database need different schemas.
   * @default 'oncehook'
   */
  readonly schema?: string;
  /**
   * The isolation level of each transaction. Serialization failures rerun the transaction.
   * @default the database's `default_transaction_isolation`
   */
  readonly isolation?: 'read committed' | 'repeatable read' | 'serializable';
  /**
   * Warnings that you have reviewed. They are neither logged nor stored with events. Ignoring `handler-error` or
   * `retry-wrote-nothing` also lets such a run commit.
   * @default []
   */
  readonly ignoreWarnings?: readonly SqlWarning[];
}

/** Creates handlers and consumers that commit to one PostgreSQL database. `Tx` is the type of `work.tx`. */
export interface Postgres<Tx> {
  /**
   * Creates an event handler whose SQL writes and messages commit once, atomically. Use it directly under `on` or as a
   * rule's `handle`; do not call it from another handler.
   */
  handler<Body = unknown>(apply: (event: WebhookEvent<Body>, work: SqlWork<Tx>) => HandlerAnswer): Handler<Body>;
  /** Creates an event handler that makes remote calls before its transaction opens. */
  handler<Body = unknown, Prepared = unknown>(
    phases: SqlPhases<WebhookEvent<Body>, SqlWork<Tx>, Prepared>,
  ): Handler<Body>;
  /** Creates an outbox consumer whose SQL writes commit once per message. Use it in place of `onceConsumer`. */
  consumer<Payload = JsonValue>(
    apply: (message: ConsumedMessage<Payload>, work: SqlConsumerWork<Tx>) => HandlerAnswer,
    options?: Omit<ConsumerOptions, 'onConditionFailed'>,
  ): Consumer<Payload>;
  /** Creates an outbox consumer that makes remote calls before its transaction opens. */
  consumer<Payload = JsonValue, Prepared = unknown>(
    phases: SqlPhases<ConsumedMessage<Payload>, SqlConsumerWork<Tx>, Prepared>,
    options?: Omit<ConsumerOptions, 'onConditionFailed'>,
  ): Consumer<Payload>;
  /**
   * Creates an outbox consumer with a SQL handler for each topic. A message of another topic is parked as `no-handler`.
   * In a topic's `{ prepare, apply }`, annotate the last parameter of `apply`, whose type is not inferred.
   * For a lock or a rate limit, write a topic as `{ serialize, rateLimit, handle }`, as in `onceConsumer`.
   */
  consumer(
    handlers: SqlTopics<Tx>,
    options?: Omit<ConsumerOptions, 'onConditionFailed'>,
  ): Consumer<ConsumedPayloads[keyof ConsumedPayloads]>;
  /**
   * For tests: creates Oncehook's tables in `database` and uses it, without server-side timeouts, until the returned
   * function is called. `testReceiver` calls this for its `postgres` option.
   */
  override(database: Database<unknown>, options?: { readonly checkConnect?: boolean | undefined }): Promise<() => void>;
  /**
   * Wraps an application's Fetch API route, so that its SQL writes commit once for each event that `forward` sends. They
   * commit only with a 2xx response. The adapter's client must be wrapped in `ambient`.
   *
   * @example export const POST = db.route(existingPost, { secret: process.env.STRIPE_WEBHOOK_SECRET });
   */
  route<Incoming extends Request, Rest extends unknown[]>(
    handler: (request: Incoming, ...rest: Rest) => Response | Promise<Response>,
    options: RouteOptions,
  ): (request: Incoming, ...rest: Rest) => Promise<Response>;
  /**
   * Like `route`, for the `(req, res, next?)` handlers of Express, Fastify, NestJS and the Next.js Pages Router. The
   * transaction commits when the handler has ended a 2xx response and its promise has resolved, and only then is the
   * response sent. Throwing, `next(error)` and `reply.send(error)` roll it back.
   *
   * The body must be unread, or its original bytes must be in `req.rawBody` or `req.body`.
   *
   * @example app.post('/api/stripe', express.raw({ type: 'application/json' }), db.nodeRoute(existingHandler, { secret }));
   */
  nodeRoute<Req, Res, Rest extends unknown[] = [next: (error?: unknown) => void], This = unknown>(
    handler: (this: This, req: Req, res: Res, ...rest: Rest) => unknown,
    options: RouteOptions,
  ): (this: This, req: Req, res: Res, ...rest: Rest) => Promise<void>;
}

const OPTIONS = {
  schema: withDefault(
    textOf('a string', (name) => name),
    DEFAULT_SCHEMA,
  ),
  isolation: optional(choiceOf('read committed', 'repeatable read', 'serializable')),
  ignoreWarnings: withDefault(
    anyThat(
      `a list of ${SQL_WARNINGS.join(', ')}`,
      (given): given is readonly SqlWarning[] =>
        Array.isArray(given) && given.every((word) => SQL_WARNINGS.includes(word)),
    ),
    [],
  ),
};

/**
 * Declares a PostgreSQL database for handlers. Create its tables first with `oncehook postgres schema`.
 *
 * @param connect Creates the client. It is called on first use, never at import, and again after a connection failure,
 * so read the password and create the pool inside it.
 * @example
 * const db = postgres(async () => fromPg(new Pool({ connectionString: await secret('db'), max: 1 })));
 * const countEvent = db.handler(async (event, work) => {
 *   await work.tx.query(
 *     'insert into totals (type, events) values ($1, 1) on conflict (type) do update set events = totals.events + 1',
 *     [event.type],
 *   );
 * });
 */
export function postgres<Tx>(
  connect: () => Database<Tx> | Promise<Database<Tx>>,
  options: PostgresOptions = {},
): Postgres<Tx> {
  if (typeof connect !== 'function') {
    throw new UserError('postgres() takes a function that returns an adapter: postgres(() => fromPg(new Pool()))');
  }
  const { problems, values } = readOptions(options, OPTIONS);
  if (values === undefined || problems.length > 0)
    throw new UserError(problems.map((problem) => `postgres(): ${problem}`).join('\n'));
  const connection = createConnection(connect, values);
  const prune = createPrune();
  const checkHealth = createHealthCheck(connection);

  const handler = (definition: object) => {
    const handle = async (): Promise<void> => {
      throw new Permanent(
        'A SQL handler cannot be called from another function. Register it directly, wrap it with the `around` hook, and test it with testReceiver.',
      );
    };
    return Object.assign(handle, {
      oncehookStore: { ...createPostgresStore(connection, prune, decodePhases(definition)), checkHealth },
    });
  };
  const consumer = (definition: object, options?: ConsumerOptions) => {
    if (!isTopicMap(definition)) return onceConsumer(handler(definition), options);
    if ('handle' in definition)
      throw new UserError(
        "db.consumer takes a handler, or a map with at least one topic: db.consumer({ 'crm.copy': { rateLimit, handle } })",
      );
    const handlers = Object.entries(definition).map(([topic, each]) => {
      if (typeof each !== 'object' || each === null) return [topic, handler(each)];
      const { rateLimit } = each;
      if ((each.handle ?? each.serialize ?? rateLimit) === undefined) return [topic, handler(each)];
      // A copy of a class's instance has no methods or getters, so the topic would lose its lock or its limit.
      const [serialize, handle] = [each.serialize, each.handle].map((member) =>
        typeof member === 'function' ? member.bind(each) : member,
      );
      // `onceConsumer` reports a malformed rule, because the advice of `decodePhases` is for events.
      return [topic, { ...each, serialize, rateLimit, handle: handle && handler(handle) }];
    });
    return onceConsumer(Object.fromEntries(handlers), options);
  };
  const routeDeps = { connection, clock: systemClock, chance: systemChance, log: console };
  return {
    handler,
    consumer,
    route: (route, options) => createRoute(routeDeps, route, options),
    nodeRoute: (route, options) => createNodeRoute(routeDeps, route, options),
    override: connection.override,
  };
}

/** Normalizes both forms of a definition. */
function decodePhases(definition: object): Phases {
  if (typeof definition === 'function') return { apply: definition } as Phases;
  const { prepare, apply, ...others }: Record<string, unknown> = { ...definition };
  if (typeof prepare !== 'function' || typeof apply !== 'function' || Object.keys(others).length > 0) {
    throw new UserError(
      'A SQL handler is a function or { prepare, apply }. Rule options go beside it: { handle: db.handler(…), order, schema }.',
    );
  }
  return definition as Phases;
}
