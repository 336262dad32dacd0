/**
 * Prisma sends every operation through `_executeRequest`, after query extensions and when it is awaited. Redirecting
 * there keeps lazy promises, the fluent API and extension methods as they are. It is not public, so `wrap` checks for it.
 */

import { memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { originalOf, sqlOf } from '../adapters/prisma.ts';
import { registry, unwrap } from '../transaction/ambient-registry.ts';
import { currentOutside, handlerScope } from '../transaction/scope.ts';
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
import { keepReadsOnPrimary, REPLICA_METHODS } from './prisma-replicas.ts';

interface Operation {
  readonly transaction?: { readonly kind: string };
  readonly model?: string;
  readonly args?: unknown;
}

type Input = ((tx: unknown) => unknown) | readonly unknown[];
type Options = { readonly isolationLevel?: string } | undefined;

interface Prisma {
  readonly $parent?: Prisma;
  readonly _extensions: unknown;
  $extends(extension: object): Prisma;
  $disconnect(): Promise<void>;
  $transaction(input: Input, options: Options): Promise<unknown>;
  _executeRequest(operation: Operation): Promise<unknown>;
  /** On a transaction client, calls `send` with Prisma's handle for that transaction. */
  _createPrismaPromise(send: (transaction: { readonly kind: string }) => Promise<unknown>): PromiseLike<unknown>;
}

/** A query that has not been sent yet. */
interface PrismaPromise {
  requestTransaction(handle: unknown): PromiseLike<unknown>;
}

const isPrismaPromise = (value: unknown): value is PrismaPromise =>
  memberAt(value, Symbol.toStringTag) === 'PrismaPromise';

/** Ambient support for a Prisma client. */
export const PRISMA: Library<Prisma, Prisma> = {
  name: 'Prisma',
  isClient: (client) => '$extends' in client,
  isTransaction: (tx) => '$queryRawUnsafe' in tx,
  baseOf: originalOf,
  wrap(prisma, current) {
    if (!['_executeRequest', '_createPrismaPromise'].every((name) => typeof memberAt(prisma, name) === 'function')) {
      const version = memberAt(prisma, '_clientVersion') ?? '(unknown version)';
      throw new UserError(`ambient() does not support Prisma ${version}. Use a version from 6.19 to 7.10.`);
    }
    return redirect(prisma, {
      joins: () => current() !== undefined,
      register(client, wrapper) {
        const { clients } = registry();
        const runner = clients.get(prisma)?.runner;
        for (const key of [client, wrapper])
          if (runner && !clients.has(key)) clients.set(key, { client, wrapper, runner });
      },
      send: (query, outside) => sendAmbient(current(), query, outside),
      transaction: (client, input, options) =>
        dispatch(
          current(),
          (at) => runNested(client, at, input, options),
          () => client.$transaction(input, options),
        ),
    });
  },
  // `isTransaction` has accepted the transaction, so Prisma opened it.
  bind: (context) => bind(context.transaction.client as Prisma, context),
};

interface Target {
  /** Set for a transaction client. Extensions look for its handle on each operation. */
  readonly tx?: Prisma;
  /** Whether the caller's queries join an event's transaction. */
  joins(): boolean;
  /** Records a derived client, such as the result of `$extends`, so that the adapters recognize it as ambient too. */
  register?(client: object, wrapper: object): void;
  send(query: Query<Prisma, unknown>, outside: () => Promise<unknown>): Promise<unknown>;
  transaction(client: Prisma, input: Input, options: Options): Promise<unknown>;
}

function bind(prisma: Prisma, context: Context<Prisma>): Prisma {
  return redirect(prisma, {
    tx: context.transaction.tx,
    joins: () => true,
    send: (query) => sendBound(context, query),
    transaction: async (client, input, options) => runNested(client, resolveBound(context), input, options),
  });
}

const runNested = (prisma: Prisma, context: Context<Prisma>, input: Input, options: Options): Promise<unknown> =>
  nest(context, options?.isolationLevel ?? '', async (nested) => {
    if (typeof input === 'function') return input(bind(prisma, nested));
    if (!input.every(isPrismaPromise)) {
      throw new UserError('$transaction takes an array of Prisma queries that have not been awaited.');
    }
    const results: unknown[] = [];
    const handle = await nested.transaction.tx._createPrismaPromise(async (transaction) => transaction);
    for (const query of input) results.push(await query.requestTransaction(handle));
    return results;
  });

/** Copies `prisma`, with its extensions, so that its operations go to `target`. */
function redirect(prisma: Prisma, target: Target): Prisma {
  const copy = prisma.$extends({});
  if (target.tx === undefined) keepReadsOnPrimary(copy, target.joins);
  else copy._createPrismaPromise = target.tx._createPrismaPromise;
  copy._executeRequest = (operation) => {
    const outside = () => prisma._executeRequest(operation);
    // An operation of `$transaction([...])` on the unwrapped client must run in that transaction, so it is not
    // redirected.
    if (operation.transaction?.kind === 'batch') return outside();
    const sql = sqlOf(operation);
    const inside = (tx: Prisma) => {
      // The transaction's client may have other extensions, and Prisma needs this one's to select computed fields.
      const sender: Prisma = Object.create(tx, { _extensions: { value: prisma._extensions } });
      const send = async () =>
        await tx._createPrismaPromise((transaction) => tx._executeRequest.call(sender, { ...operation, transaction }));
      // Track the statement here, because this call bypasses the query extension in which the adapter tracks
      // statements.
      return handlerScope()?.statements.track(send, sql) ?? send();
    };
    return target.send({ sql, inside, isInTransaction: operation.transaction !== undefined }, outside);
  };
  // Extension methods reach other models through `$parent`, which would be the unwrapped client.
  let parent: Prisma | undefined;
  Object.defineProperty(copy, '_appliedParent', { get: () => (parent ??= redirect(prisma.$parent ?? prisma, target)) });
  const members = {
    $transaction: (input: Input, options: Options) => target.transaction(prisma, input, options),
    // `$disconnect` is ignored during an event. Routes often end with this call, which would roll back their own event
    // and every concurrent one.
    $disconnect: async () => (currentOutside() !== undefined || target.joins() ? undefined : prisma.$disconnect()),
    $extends(extension: object): object {
      if (typeof extension !== 'function') return derive(prisma.$extends(extension), target);
      // The function gets the ambient client, so an extension that keeps it for its own queries joins too.
      const extended: object = extension(proxy);
      const client = memberAt(extended, UNWRAPPED);
      // Only this function sets `UNWRAPPED`, and always to a client.
      if (client !== undefined) target.register?.(client as Prisma, extended);
      return extended;
    },
    [UNWRAPPED]: prisma,
  };
  Object.assign(copy, members, replicaMethodsOf(prisma, target));
  // `$extends` drops `$on` and assigned properties, so fall back to the original. A proxy must return the original's
  // read-only `_extensions`.
  const proxy = new Proxy(prisma, {
    get: (_, name) => Reflect.get(name === '_extensions' ? prisma : copy, name) ?? Reflect.get(prisma, name),
    // An assignment to a transaction client must not reach the shared client.
    set: (_, name, value) => Reflect.set(target.tx === undefined ? prisma : copy, name, value),
  });
  return proxy;
}

/** Holds the client behind a redirected one. Unlike the registry, it is also found through an extension's own proxy. */
const UNWRAPPED = Symbol('oncehook.unwrapped');

function derive(prisma: Prisma, target: Target): Prisma {
  const wrapper = redirect(prisma, target);
  target.register?.(prisma, wrapper);
  return wrapper;
}

/**
 * The target of a replica. Its transactions cannot write, so they stay on the replica, with their own isolation level.
 * It has no `tx`, because that handle would replace the one that `$transaction([...])` gives its queries.
 */
const withOwnTransactions = ({ tx: _, ...target }: Target): Target => ({
  ...target,
  transaction: (client, input, options) => client.$transaction(input, options),
});

/** Wraps `$primary` and `$replica`, if the client has them, so that the clients that they return also go to `target`. */
function replicaMethodsOf(prisma: Prisma, target: Target): object {
  const redirected = new WeakMap<object, Prisma>();
  // An application may list the primary's own client as its replica during development. That one can write.
  const redirectReplica = (client: Prisma): Prisma =>
    redirect(client, originalOf(client) === originalOf(prisma) ? target : withOwnTransactions(target));
  const wrap =
    (name: string) =>
    (...args: unknown[]): unknown => {
      // Only methods are wrapped, and a result with `_executeRequest` is a client.
      const returned: unknown = Reflect.apply(memberAt(prisma, name) as () => unknown, prisma, args);
      if (typeof memberAt(returned, '_executeRequest') !== 'function') return returned;
      const client = unwrap(returned as Prisma);
      const wrapper =
        redirected.get(client) ?? (name === '$primary' ? derive(client, target) : redirectReplica(client));
      redirected.set(client, wrapper);
      return wrapper;
    };
  const names = REPLICA_METHODS.filter((name) => typeof memberAt(prisma, name) === 'function');
  return Object.fromEntries(names.map((name) => [name, wrap(name)]));
}
